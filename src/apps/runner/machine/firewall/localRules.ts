import { isIPv6 } from 'node:net';
import { closedPortSeconds } from '../limits.ts';
import { expiringSet, families } from './rules.ts';

/** A socket of the runner that every application may reach. `address`: as the socket reports it. */
export interface PublicSocket {
  readonly protocol: 'tcp' | 'udp';
  readonly address: string;
  readonly port: number;
}

type Family = (typeof families)[number];

const flags = 'tcp flags & (syn | ack)';
/** Clouds hand out the credentials of a machine there. AWS has a unique local address for that too. */
const linkLocal = ['ip daddr 169.254.0.0/16', 'ip6 daddr { fe80::/10, fd00:ec2::254 }'];

/**
 * JAIL-4: returns the commands that keep the `confined` users of a table from the sockets of other users on this machine,
 * and from link-local addresses. They reach name servers, the chain `public`, and the ports in `own_tcp` and `own_udp`.
 */
export function localCommands(table: string): readonly string[] {
  const rule = (chain: string, text: string): string => `add rule ${table} ${chain} ${text}`;
  const tcp = families.map((family) => attemptRules(family));

  return [
    ...['confined', 'link_local'].map((set) => `add set ${table} ${set} { type uid; }`),
    ...['own_tcp', 'own_udp'].map((set) => `add set ${table} ${set} { type uid . inet_service; }`),
    ...families.flatMap((family) => attemptSets(table, family)),
    `add chain ${table} local_output { type filter hook output priority -150; }`,
    // After address translation, so that it also sees the reply of a port that Docker has published.
    `add chain ${table} local_input { type filter hook input priority 150; }`,
    ...['confine', 'public', 'refuse'].map((chain) => `add chain ${table} ${chain}`),

    rule('refuse', 'meta l4proto tcp reject with tcp reset'),
    rule('refuse', 'reject'),

    ...tcp.map(({ onOwnReply }) => rule('local_output', `${flags} == syn | ack ${onOwnReply} accept`)),
    // A container arrives at an address of the machine, as a connection of the peer's user.
    rule('local_output', `${flags} == syn | ack oif lo ip saddr != 127.0.0.0/8 meta skuid @confined goto refuse`),
    rule('local_output', `${flags} != syn return`),
    ...tcp.map(({ onAnyAttempt }) => rule('local_output', `oif lo ${onAnyAttempt}`)),
    rule('local_output', 'meta skuid @confined goto confine'),

    rule('confine', 'meta l4proto { icmp, icmpv6 } accept'),
    rule('confine', 'meta l4proto { tcp, udp } th dport 53 accept'),
    ...linkLocal.flatMap((match) => [
      rule('confine', `${match} meta skuid @link_local oif != lo accept`),
      rule('confine', `${match} oif != lo goto refuse`),
    ]),
    rule('confine', 'oif != lo accept'),
    rule('confine', 'meta skuid . tcp dport @own_tcp accept'),
    rule('confine', 'meta skuid . udp dport @own_udp accept'),
    // The ingress takes the other addresses of loopback for those of an operator.
    rule('confine', 'ip saddr != { 127.0.0.0, 127.0.0.2-127.255.255.255 } jump public'),
    rule('confine', 'meta nfproto ipv6 jump public'),
    ...tcp.flatMap(({ ifRefused, onAttempt }) => [
      rule('confine', `${ifRefused} goto refuse`),
      rule('confine', `${onAttempt} accept`),
    ]),
    rule('confine', 'goto refuse'),

    ...tcp.flatMap(({ ifForeignReply, onForeignReply }) => [
      rule('local_input', `${flags} == syn | ack ${ifForeignReply} ${onForeignReply}`),
      rule('local_input', `${flags} == syn | ack ${ifForeignReply} goto refuse`),
    ]),
  ];
}

/** Returns the commands that replace the rules of the chain `public`. */
export function publicCommands(table: string, sockets: readonly PublicSocket[]): readonly string[] {
  const ports = new Map<string, number[]>();
  for (const { address, protocol, port } of sockets) {
    const match = `${matchOf(address)} ${protocol} dport`;
    if (!ports.has(match)) ports.set(match, []);
    ports.get(match)!.push(port);
  }

  const rules = [...ports].map(([match, own]) => `${match} { ${own.join(', ')} } accept`);
  return [`flush chain ${table} public`, ...rules.map((text) => `add rule ${table} public ${text}`)];
}

/** Another program may have the same port at another address. */
function matchOf(address: string): string {
  if (address === '::') return 'meta nfproto { ipv4, ipv6 }';
  if (address === '0.0.0.0') return 'meta nfproto ipv4';

  return isIPv6(address) ? `ip6 daddr ${address.split('%')[0]}` : `ip daddr ${address}`;
}

function attemptSets(table: string, { header, address }: Family): readonly string[] {
  const type = `${address} . inet_service . ${address} . inet_service`;

  return [
    expiringSet(table, `attempts_${header}`, type, closedPortSeconds),
    expiringSet(table, `callers_${header}`, `${type} . uid`, closedPortSeconds),
    expiringSet(table, `refused_${header}`, type, closedPortSeconds),
  ];
}

/**
 * Only the reply to a SYN shows the user of a listener. So the SYN is noted and passes, and only a reply of the same user
 * removes the note. A reply that still has one is rejected, and so is the repeated SYN. Thus a port that the program has
 * just opened works at once, and a closed port is refused at once.
 */
function attemptRules({ header }: Family) {
  const attempt = `${header} saddr . tcp sport . ${header} daddr . tcp dport`;
  const reply = `${header} daddr . tcp dport . ${header} saddr . tcp sport`;
  const attempts = `@attempts_${header}`;
  const callers = `@callers_${header}`;
  const refused = `@refused_${header}`;

  return {
    onAttempt: `update ${attempts} { ${attempt} } update ${callers} { ${attempt} . meta skuid }`,
    // The note of an earlier socket must not hold up another program.
    onAnyAttempt: `delete ${attempts} { ${attempt} }`,
    onOwnReply: `${reply} . meta skuid ${callers} delete ${attempts} { ${reply} } delete ${callers} { ${reply} . meta skuid }`,
    ifForeignReply: `${reply} ${attempts}`,
    onForeignReply: `update ${refused} { ${reply} }`,
    ifRefused: `${attempt} ${refused}`,
  };
}
