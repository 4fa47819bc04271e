import { closedPortSeconds, ephemeralPortFrom, flowSeconds, flowsMax, querySeconds } from '../limits.ts';

export const families = [
  { header: 'ip', address: 'ipv4_addr' },
  { header: 'ip6', address: 'ipv6_addr' },
] as const;

/** Matches the packet with which a socket of an application accepts a connection. */
const acceptance = 'tcp flags & (syn | ack) == syn | ack meta skuid @users';

/**
 * JAIL-3: returns the commands of `nft` for a table that keeps other machines from the sockets of its `users`. It only
 * drops, so the rules of the operator still apply. It does not turn on connection tracking, whose table is small on a
 * small server. With `owner` it outlasts `nft flush ruleset`, and ends with the process that made it.
 */
export function tableCommands(table: string): readonly string[] {
  return [
    `add table ${table} { flags owner; }`,
    `add set ${table} users { type uid; }`,
    `add set ${table} tcp_ports { type inet_service; }`,
    `add set ${table} udp_ports { type inet_service; }`,
    `add chain ${table} input { type filter hook input priority filter; }`,
    `add chain ${table} output { type filter hook output priority -150; }`,
    `add rule ${table} input iif lo return`,
    `add rule ${table} output oif lo return`,
    `add rule ${table} output meta skuid @users meta l4proto { sctp, dccp, udplite } drop`,
    ...families.flatMap((family) => [...tcpCommands(table, family), ...udpCommands(table, family)]),
    `add rule ${table} output ${acceptance} drop`,
    `add rule ${table} input tcp flags & (syn | ack) == syn tcp dport @tcp_ports drop`,
    `add rule ${table} input udp dport @udp_ports drop`,
  ];
}

/**
 * UPDATE-1: returns the commands for a table that lets a user begin only TCP connections to the `tcp_ports` on loopback.
 * A SYN to another high port there is dropped, so that its repetition finds a port that the user has just opened.
 */
export function offlineCommands(table: string, uid: number): readonly string[] {
  return [
    `add table ${table} { flags owner; }`,
    `add set ${table} tcp_ports { type inet_service; }`,
    `add chain ${table} output { type filter hook output priority -150; }`,
    `add chain ${table} offline`,
    `add rule ${table} output meta skuid ${uid} goto offline`,
    `add rule ${table} offline oif lo tcp flags & (syn | ack) != syn return`,
    `add rule ${table} offline ip daddr 127.0.0.1 tcp dport @tcp_ports return`,
    `add rule ${table} offline ip6 daddr ::1 tcp dport @tcp_ports return`,
    `add rule ${table} offline oif lo tcp dport >= 1024 drop`,
    `add rule ${table} offline meta l4proto tcp reject with tcp reset`,
    `add rule ${table} offline reject`,
  ];
}

/** Returns the commands that replace the elements of a set. */
export function setCommands(table: string, set: string, elements: readonly (number | string)[]): readonly string[] {
  const flush = `flush set ${table} ${set}`;

  return elements.length === 0 ? [flush] : [flush, `add element ${table} ${set} { ${elements.join(', ')} }`];
}

/**
 * Closes a port until it is in `tcp_ports`. Only outgoing packets have a user, so the reply to a SYN is dropped. That also
 * closes the port for a moment: with a full queue the kernel would reply with SYN cookies, which have no user.
 */
function tcpCommands(table: string, { header, address }: (typeof families)[number]): readonly string[] {
  const closed = `closed_${header}`;

  return [
    expiringSet(table, closed, `${address} . inet_service`, closedPortSeconds),
    `add rule ${table} output ${acceptance} update @${closed} { ${header} saddr . tcp sport }`,
    `add rule ${table} input tcp flags & (syn | ack) == syn ${header} daddr . tcp dport @${closed} drop`,
  ];
}

/**
 * A port in `udp_ports` gets only replies. Until a new port is listed, it must not answer a stranger, whose further
 * datagrams would then count as replies. Ephemeral ports pass between programs too often for that rule.
 */
function udpCommands(table: string, { header, address }: (typeof families)[number]): readonly string[] {
  const asked = `asked_${header}`;
  const queries = `queries_${header}`;
  const strangers = `strangers_${header}`;
  const type = `${address} . inet_service . inet_service`;
  const outgoing = `${header} daddr . udp dport . udp sport`;
  const incoming = `${header} saddr . udp sport . udp dport`;

  return [
    expiringSet(table, asked, type, flowSeconds),
    // Each query of DNS has another port. They must not fill the set of other flows, nor fail if that is full.
    expiringSet(table, queries, type, querySeconds),
    expiringSet(table, strangers, type, closedPortSeconds),
    `add rule ${table} output ${outgoing} @${strangers} meta skuid @users drop`,
    `add rule ${table} output udp dport 53 meta skuid @users update @${queries} { ${outgoing} } return`,
    `add rule ${table} input ${incoming} @${queries} return`,
    `add rule ${table} output meta l4proto udp meta skuid @users update @${asked} { ${outgoing} } return`,
    // A listed port may have passed to another program.
    `add rule ${table} output udp sport @udp_ports update @${asked} { ${outgoing} }`,
    `add rule ${table} input ${incoming} @${asked} update @${asked} { ${incoming} } return`,
    `add rule ${table} input udp dport < ${ephemeralPortFrom} udp dport != @udp_ports update @${strangers} { ${incoming} }`,
  ];
}

export function expiringSet(table: string, name: string, type: string, seconds: number): string {
  return `add set ${table} ${name} { type ${type}; flags dynamic, timeout; timeout ${seconds}s; size ${flowsMax}; }`;
}
