import { hostname } from 'node:os';
import { z } from 'zod';
import { isNetwork } from '../../../apps/runner/index.ts';
import {
  failure,
  formatAddress,
  type HostAndPort,
  isWildcard,
  parseAddress,
  publicAddressOf,
  type Result,
  success,
} from '../../../foundation/base/index.ts';
import { memberDeadMsMin } from '../../../store/cell/index.ts';
import { namesLengthMax, ownAddressesMax, scrubHoursMin, seatsMax, splitBytesMin } from './limits.ts';
import { sentence } from './startupStatus.ts';

const address = z.string().transform((text, context): HostAndPort => {
  const parsed = parseAddress(text);
  if (parsed.ok) return parsed.value;
  const message = 'write it as host:port with a port up to 65535, such as 203.0.113.7:7401';
  context.addIssue({ code: 'custom', message, input: text });
  return z.NEVER;
});

const publicAddress = z.string().transform((text, context): string => {
  const parsed = publicAddressOf(text);
  if (parsed !== undefined) return parsed;

  const message = 'use public IP addresses without a port, such as 203.0.113.7';
  context.addIssue({ code: 'custom', message, input: text });
  return z.NEVER;
});

const dialledAdvice =
  'other peers connect to this address, so use the address or name of this machine, such as 203.0.113.7:7401';

const standName = z.string().max(namesLengthMax, `use at most ${namesLengthMax} characters`);

/** The options of `Peer.start`, those of `selfman start`. Addresses are `host:port`; port 0 takes any free port. */
export interface PeerOptions {
  /**
   * Name of the peer, shown to people: up to 64 letters, digits, dots, dashes and underscores. Stored in its folder at
   * the first start.
   */
  name: string;
  /** Folder of this peer's data. Created if it is missing. */
  data: string;
  /** Addresses of peers of the system to join. Without any, a peer with an empty folder creates a new system. */
  join?: string[] | undefined;
  /**
   * Create a system together with the peers in `join`, if none of them belongs to one: the number of addresses there,
   * this peer's included. All of them are started with the same two options, and keep them for later starts.
   */
  beginWith?: number | undefined;
  /**
   * With an empty folder, create a new system at once, without waiting 5 s for calls from peers of an existing system.
   * Default: false.
   */
  new?: boolean | undefined;
  /**
   * Whether this peer stores data. With `false` it only sends requests, for programs that come and go: it gets no copy
   * of a cell, joins the system of the peers in `join`, and leaves it when it stops. Its folder is emptied then.
   * Default: true.
   */
  holds?: boolean | undefined;
  /** Address for other peers. They connect to it, so it must name this machine. Default: `127.0.0.1:0`. */
  listen?: string | undefined;
  /**
   * Address at which other peers reach this one, if that is not `listen`: behind NAT, or in a container with mapped
   * ports. `listen` may then be `0.0.0.0`. Port 0 stands for the port of `listen`.
   */
  advertise?: string | undefined;
  /** Address for Redis clients. Without it there is no Redis server. */
  redis?: string | undefined;
  /** Address for HTTP: the page, the status, metrics and watches. Without it there is no HTTP server. */
  http?: string | undefined;
  /** Whether this peer runs applications. Default: false. */
  hosts?: boolean | undefined;
  /** Addresses at which it serves them. Default: `127.0.0.1:8080`. */
  ingress?: string[] | undefined;
  /** Addresses or networks of proxies in front of the ingress, whose `X-Forwarded-*` headers are believed. */
  trustedProxies?: string[] | undefined;
  /** IP addresses at which visitors reach the ingress, if no interface of this machine has them, as behind 1:1 NAT. */
  publicAddresses?: string[] | undefined;
  /** The URL at which viewers of video reach the ingress of this peer. Default: the first address in `ingress`. */
  publicUrl?: string | undefined;
  /** The rate at which this peer may send video to viewers, in megabits per second. Default: 500. */
  videoMbps?: number | undefined;
  /** Allow addresses that other machines can reach, although there are no TLS and no passwords yet. Default: false. */
  insecure?: boolean | undefined;
  /**
   * Create a system with TLS and passwords although other machines cannot reach this peer. Without it a system gets
   * them when its first peer has an address that others can reach. Default: false.
   */
  secure?: boolean | undefined;
  /**
   * Key and certificate of a system, as PEM: what `selfman ca --new` prints. Peers that create a system together need
   * the same, and a system that was lost can be created again with its own.
   */
  authority?: string | undefined;
  /** Failure domain, such as a room or a power supply. Members of a cell are placed in different zones if possible. */
  zone?: string | undefined;
  /** Name of the machine, a failure domain within the zone. Default: its hostname. */
  host?: string | undefined;
  /** Number of peers in this process. The first runs in this thread, each other one in its own. Default: 1. */
  seats?: number | undefined;
  /**
   * How leaders confirm linearizable reads: by asking a majority, or by their lease. `lease` is faster, but can return
   * an old value after a pause of the machine. Default: `quorum`.
   */
  reads?: 'lease' | 'quorum' | undefined;
  /**
   * Time in milliseconds after which a dead member of a cell is replaced. This and the four options below hold until
   * the policy of the system sets the same. Default: 60,000.
   */
  memberDeadMs?: number | undefined;
  /** Split a cell that this peer leads when its keys and values have more bytes. Default: 256 MiB. */
  splitBytes?: number | undefined;
  /** Split a cell that this peer leads when it gets more commands per second. Default: never. */
  splitCommands?: number | undefined;
  /** Merge two neighbouring cells that have fewer bytes together. At most half of `splitBytes`. Default: 64 MiB. */
  mergeBytes?: number | undefined;
  /** Interval in hours at which the rows of all members of a cell are compared. Default: 24. */
  scrubHours?: number | undefined;
}

const schema = z.strictObject({
  name: z
    .string()
    .regex(/^[A-Za-z0-9][A-Za-z0-9._-]*$/, 'use letters, digits, dots, dashes and underscores, a letter or digit first')
    .max(namesLengthMax, `use at most ${namesLengthMax} characters`),
  data: z.string().min(1, 'use the path of a folder'),
  join: z.array(address).default([]),
  beginWith: z.number().int('use a whole number').min(1, 'use at least 1').optional(),
  new: z.boolean().default(false),
  holds: z.boolean().default(true),
  listen: address.default({ host: '127.0.0.1', port: 0 }),
  advertise: address.refine(({ host }) => !isWildcard(host), { error: dialledAdvice }).optional(),
  redis: address.optional(),
  http: address.optional(),
  hosts: z.boolean().default(false),
  ingress: z.array(address).default([{ host: '127.0.0.1', port: 8_080 }]),
  trustedProxies: z
    .array(z.string().refine(isNetwork, 'use IP addresses or networks, such as 203.0.113.0/24'))
    .default([]),
  publicAddresses: z.array(publicAddress).max(ownAddressesMax, `use at most ${ownAddressesMax}`).default([]),
  publicUrl: z.string().refine(isOrigin, 'use a URL without a path, such as https://a.example.org').optional(),
  videoMbps: z.number().min(1, 'use at least 1').optional(),
  insecure: z.boolean().default(false),
  secure: z.boolean().default(false),
  authority: z.string().optional(),
  zone: standName.default(''),
  host: standName.default(hostname),
  seats: z
    .number()
    .int('use a whole number')
    .min(1, 'use at least 1')
    .max(seatsMax, `use at most ${seatsMax}, and start another process to use more cores`)
    .default(1),
  memberDeadMs: z
    .number()
    .int('use whole milliseconds')
    .min(memberDeadMsMin, `use at least ${memberDeadMsMin}`)
    .optional(),
  reads: z.enum(['lease', 'quorum'], 'use lease or quorum').default('quorum'),
  splitBytes: z.number().int('use whole bytes').min(splitBytesMin, `use at least ${splitBytesMin}`).optional(),
  splitCommands: z.number().int('use a whole number').min(1, 'use at least 1').optional(),
  mergeBytes: z.number().int('use whole bytes').min(1, 'use at least 1').optional(),
  scrubHours: z.number().min(scrubHoursMin, `use at least ${scrubHoursMin}`).optional(),
} satisfies { readonly [Name in keyof PeerOptions]-?: z.ZodType<unknown, PeerOptions[Name]> });

/** @internal */
export type CheckedOptions = z.output<typeof schema>;

/**
 * The options with their defaults. The failure has a sentence for each invalid option, with the names of options in
 * backticks.
 *
 * @internal
 */
export function checkOptions(options: unknown): Result<CheckedOptions, string> {
  // Issues with their input tell missing options from invalid ones.
  const parsed = schema.safeParse(options, { reportInput: true });
  if (!parsed.success) return failure(parsed.error.issues.map(sentenceFor).join(' '));

  const { splitBytes, mergeBytes } = parsed.data;
  if (splitBytes !== undefined && mergeBytes !== undefined && mergeBytes > splitBytes / 2) {
    return failure(
      `Invalid option \`mergeBytes\`: ${mergeBytes}. Use at most half of \`splitBytes\`, or merged cells would be split again.`,
    );
  }

  const { listen, advertise } = parsed.data;
  if (isWildcard(listen.host) && advertise === undefined)
    return failure(
      `Invalid option \`listen\`: ${formatAddress(listen)}. ${sentence(dialledAdvice)} Or give that address in \`advertise\`.`,
    );

  const shared = sharedAddress(parsed.data);
  if (shared !== undefined) return failure(shared);

  const beginning = problemOfBeginning(parsed.data);
  if (beginning !== undefined) return failure(beginning);

  const withoutData = problemWithoutData(parsed.data);
  if (withoutData !== undefined) return failure(withoutData);
  if (parsed.data.secure && parsed.data.insecure)
    return failure('The options `secure` and `insecure` exclude each other. Remove one of them.');
  return success(parsed.data);
}

/** Its host becomes a part of a content security policy, so unusual characters are refused. */
function isOrigin(text: string): boolean {
  return /^https?:\/\/[\w.:[\]-]+\/?$/.test(text) && URL.canParse(text);
}

/** Which options have the same address, as a sentence; undefined if none have. */
function sharedAddress({ listen, redis, http }: CheckedOptions): string | undefined {
  const taken = new Map<string, string>();
  for (const [name, at] of Object.entries({ listen, redis, http })) {
    if (at === undefined || at.port === 0) continue;
    const address = formatAddress(at);
    const other = taken.get(address);
    if (other !== undefined)
      return `The options \`${other}\` and \`${name}\` are both ${address}. Use another port for one.`;
    taken.set(address, name);
  }
  return undefined;
}

/** Why the options for joining or creating a system are invalid, as a sentence; undefined if they are valid. */
function problemOfBeginning({ join, beginWith, listen, advertise, new: isNew }: CheckedOptions): string | undefined {
  if (isNew && join.length > 0)
    return 'The options `new` and `join` exclude each other. Use `new` to create a system, or `join` to join one.';
  if (beginWith === undefined) return undefined;

  const addresses = join.map(formatAddress);
  const twice = addresses.find((one, i) => addresses.indexOf(one) !== i);
  if (twice !== undefined) return `The option \`join\` has ${twice} twice. Remove one of them.`;
  if (beginWith !== addresses.length) {
    const own = formatAddress(advertise ?? listen);
    const advice =
      beginWith === addresses.length + 1 && listen.port !== 0 && !addresses.includes(own)
        ? `Add the address of this peer, ${own}, to \`join\`.`
        : 'List all peers that create the system in `join`, this one included, and give their number in `beginWith`.';
    const count = `${addresses.length} ${addresses.length === 1 ? 'address' : 'addresses'}`;
    return `The option \`beginWith\` is ${beginWith}, but \`join\` has ${count}. ${advice}`;
  }

  if (listen.port === 0)
    return 'The option `listen` is missing. With `beginWith` it must be one of the addresses in `join`.';
  return undefined;
}

/** Which option does not work for a peer without data, as a sentence; undefined if all do. */
function problemWithoutData({ holds, join, beginWith, seats }: CheckedOptions): string | undefined {
  if (holds) return undefined;
  if (join.length === 0)
    return 'The option `join` is missing. A peer without data cannot create a system, so give the address of a peer to join.';
  if (beginWith !== undefined)
    return 'The option `beginWith` does not work for a peer without data, which cannot create a system. Remove the option.';
  return seats === 1
    ? undefined
    : `Invalid option \`seats\`: ${seats}. A peer without data runs in a single thread. Remove the option.`;
}

function sentenceFor(issue: z.core.$ZodIssue): string {
  if (issue.code === 'unrecognized_keys') return `There is no option ${issue.keys.join(', ')}. Check its name.`;
  if (issue.path.length === 0) return 'The options must be an object, such as { name: "a", data: "../data" }.';

  const name = `\`${String(issue.path[0])}\``;
  if (issue.code === 'invalid_type' && issue.input === undefined) return `The option ${name} is missing.`;

  const isOfOtherType = issue.code === 'invalid_type' && issue.expected !== 'int';
  const advice = isOfOtherType ? `its type must be ${issue.expected}` : issue.message;
  return `Invalid option ${name}: ${textOf(issue.input)}. ${sentence(advice)}`;
}

/** An invalid value as text. An address may have been parsed already. */
function textOf(value: unknown): string {
  if (typeof value === 'string' && value !== '') return value;
  const { host, port } = Object(value) as Partial<HostAndPort>;
  return host === undefined || port === undefined ? JSON.stringify(value) : formatAddress({ host, port });
}
