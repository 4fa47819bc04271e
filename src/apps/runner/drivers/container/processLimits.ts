import type { Container } from '../../../hosting/index.ts';
import { limitIn, readProcFile } from '../../machine/index.ts';

/** A limit in the form of the OCI runtime specification. */
export interface ProcessLimit {
  readonly type: string;
  readonly soft: number;
  readonly hard: number;
}

/** In the order of `/proc/self/limits`. */
const limitNames = [
  ...['cpu', 'fsize', 'data', 'stack', 'core', 'rss', 'nproc', 'nofile', 'memlock', 'as', 'locks', 'sigpending'],
  ...['msgqueue', 'nice', 'rtprio', 'rttime'],
];
const unlimited = Number.MAX_SAFE_INTEGER;
const sysResourceBit = 24n;

/** Returns the `ulimits` of a container as far as this machine grants them, and a line for its log about each other one. */
export function processLimitsOf({ ulimits = {} }: Pick<Container, 'ulimits'>): {
  readonly limits: readonly ProcessLimit[];
  readonly notes: readonly string[];
} {
  const limits: ProcessLimit[] = [];
  const notes: string[] = [];

  for (const [name, wanted] of Object.entries(ulimits)) {
    const most = ceilingOf(name);
    const [soft = 0, hard = 0] = [wanted.soft, wanted.hard].map((value) => (value < 0 ? unlimited : value));

    limits.push({ type: `RLIMIT_${name.toUpperCase()}`, soft: Math.min(soft, most), hard: Math.min(hard, most) });
    if (hard > most) notes.push(`The ulimit ${name} is lowered to ${most}, the most that this peer can grant.\n`);
  }

  return { limits, notes };
}

/**
 * Writes `RLIM_INFINITY`, which no number of JavaScript holds, into the JSON of a specification. glibc takes any other
 * limit of the stack as the size for each thread.
 */
export function withInfiniteLimits(json: string): string {
  return json.replaceAll(new RegExp(`("(?:soft|hard)":)${unlimited}`, 'g'), (_, field) => `${field}${2n ** 64n - 1n}`);
}

/** The cgroup bounds locked memory and open files too. Other limits, such as priorities, protect the machine. */
function ceilingOf(name: string): number {
  if (name === 'memlock' && canRaiseLimits()) return unlimited;
  if (name === 'nofile' && canRaiseLimits()) return Math.min(unlimited, limitIn('/proc/sys/fs/nr_open'));

  const line = readProcFile('self', 'limits').split('\n')[limitNames.indexOf(name) + 1];
  const hard = line?.match(/\d+|unlimited/g)?.[1] ?? 'unlimited';

  return hard === 'unlimited' ? unlimited : Number(hard);
}

/** `runc` sets the limits from outside the container. That needs `CAP_SYS_RESOURCE` in the first user namespace. */
function canRaiseLimits(): boolean {
  const capabilities = BigInt(`0x${/^CapEff:\s*(\w+)/m.exec(readProcFile('self', 'status'))?.[1] ?? 0}`);
  const isInFirstNamespace = /^\s*0\s+0\s+4294967295$/m.test(readProcFile('self', 'uid_map'));

  return isInFirstNamespace && ((capabilities >> sysResourceBit) & 1n) === 1n;
}
