import { closeSync, openSync, readdirSync, readlinkSync, readSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { attempt } from '../../../foundation/base/index.ts';
import { ephemeralPortFrom, openPortsMax, peerConnectMsMax, portFrom, portTo, tableReadBytes } from './limits.ts';
import type { ProcessGroup } from './processGroup.ts';
import { processes, readProcFile } from './processTable.ts';

/** The addresses on which an instance may listen. On many machines `localhost` is the second one. */
export const loopbackHosts: readonly string[] = ['127.0.0.1', '::1'];

/** Returns an unused port on loopback. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = portFrom + Math.floor(Math.random() * (portTo - portFrom));
    if ((await Promise.all(loopbackHosts.map((host) => isFree(host, port)))).every(Boolean)) return port;
  }
}

function isFree(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = createServer();
    // Other errors mean that the machine has no such address.
    probe.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code !== 'EADDRINUSE'));
    probe.listen(port, host, () => probe.close(() => resolve(true)));
  });
}

/** Returns undefined if the connection fails. */
export function connectTo(host: string, port: number): Promise<Socket | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, noDelay: true, timeout: peerConnectMsMax }, () =>
      resolve(socket.setTimeout(0)),
    );
    socket.once('timeout', () => socket.connecting && socket.destroy(new Error('timeout')));
    socket.on('error', () => resolve(undefined));
  });
}

/** The ports on which the processes of a group listen. */
export function listeningPorts(group: ProcessGroup): readonly number[] {
  return portsOfProcesses(group.membersIn(processes()).map(({ pid }) => pid));
}

export function portsOfProcesses(pids: readonly number[]): readonly number[] {
  return portsOf(listenersOf(pids, 'tcp'));
}

/** Returns the ports at which a group serves other machines, such as `TCP 8080`. */
export function portsBeyondLoopback(group: ProcessGroup): readonly string[] {
  const pids = group.membersIn(processes()).map(({ pid }) => pid);
  const tcp = portsOf(listenersOf(pids, 'tcp').filter(isBeyondLoopback));
  // The UDP socket of a client differs only by its port.
  const udp = portsOf(listenersOf(pids, 'udp').filter(isBeyondLoopback)).filter((port) => port < ephemeralPortFrom);

  return [...tcp.map((port) => `TCP ${port}`), ...udp.map((port) => `UDP ${port}`)].slice(0, openPortsMax);
}

/** Returns the ports beyond loopback that only these users have. Another program may have one at another address. */
export function portsOfUsers(users: ReadonlySet<number>, protocol: Protocol): readonly number[] {
  const listeners = ownListeners(protocol).filter(isBeyondLoopback);
  const ofOthers = new Set(portsOf(listeners.filter(({ uid }) => !users.has(uid))));

  return portsOf(listeners).filter((port) => !ofOthers.has(port));
}

/** The TCP ports at which a user listens, and no other one. */
export function exclusivePortsOf(uid: number): readonly number[] {
  const listeners = ownListeners('tcp');
  const ofOthers = portsOf(listeners.filter((one) => one.uid !== uid));

  return portsOf(listeners).filter((port) => !ofOthers.includes(port));
}

/** Returns the UDP ports that only one of these users has, with or without a fixed partner. */
export function ownUdpPorts(users: ReadonlySet<number>): readonly Pick<Listener, 'uid' | 'port'>[] {
  const sockets = socketsIn(['udp', 'udp6'].map((name) => readProcFile('self', `net/${name}`)));
  const lastUsers = new Map(sockets.map(({ port, uid }) => [port, uid]));
  const shared = new Set(portsOf(sockets.filter(({ port, uid }) => lastUsers.get(port) !== uid)));

  return sockets.filter(({ uid, port }) => users.has(uid) && !shared.has(port));
}

/** The ports in the network namespace of a process, except those on loopback. None until it has left that of the runner. */
export async function portsInNetworkOf(pid: number, protocol: Protocol = 'tcp'): Promise<readonly number[]> {
  return portsOf(listenersIn(await tablesInNetworkOf(pid, protocol), protocol).filter(isBeyondLoopback));
}

/** The IPv4 addresses of the open connections to some TCP ports there. */
export async function clientsInNetworkOf(pid: number, ports: readonly number[]): Promise<readonly string[]> {
  const rows = (await tablesInNetworkOf(pid, 'tcp')).flatMap((table) => [...table.matchAll(establishedPattern)]);

  return rows
    .filter(([, port]) => ports.includes(Number.parseInt(port!, 16)))
    .map(([, , address]) => Buffer.from(address!, 'hex').reverse().join('.'));
}

async function tablesInNetworkOf(pid: number, protocol: Protocol): Promise<readonly string[]> {
  const [theirs, own] = [pid, 'self'].map((one) => attempt(() => readlinkSync(`/proc/${one}/ns/net`)));
  if (theirs === own) return [];

  // A table is missing after the end of the process, and on a machine without that version of IP.
  const tables = [protocol, `${protocol}6`].map((name) => readFile(`/proc/${pid}/net/${name}`, 'utf8').catch(() => ''));
  return Promise.all(tables);
}

/** 127.0.0.0/8 and ::1, as a little-endian kernel prints them. */
export const loopbackPattern = /^(0{16}FFFF0000)?.{6}7F$|^0{24}01000000$/;
/** The own port and the partner of a connection. A socket for IPv6 has the address of IPv4 at the end. */
const establishedPattern = /^ *\d+: \w+:(\w+) \w*(\w{8}):\w+ 01 /gm;
/** For UDP: that of a socket without a fixed partner. */
const listeningStates = { tcp: '0A', udp: '07' } as const;
/** A row of a TCP table with another state. */
const connectionPattern = new RegExp(`^ *\\d+: \\S+ \\S+ (?!${listeningStates.tcp})\\w\\w `, 'm');

type Protocol = keyof typeof listeningStates;

/** A row of a table in `/proc/net`. */
interface Listener {
  readonly address: string;
  readonly port: number;
  readonly uid: number;
  readonly inode: string;
  readonly state: string;
}

function listenersOf(pids: readonly number[], protocol: Protocol): readonly Listener[] {
  const sockets = new Set(pids.flatMap(socketsOf));

  return sockets.size === 0 ? [] : ownListeners(protocol).filter(({ inode }) => sockets.has(inode));
}

/** Returns the listeners in the network namespace of this process. */
function ownListeners(protocol: Protocol): readonly Listener[] {
  const tables = [protocol, `${protocol}6`].map((name) =>
    protocol === 'tcp' ? attempt(() => readTcpListeners(name)) : readProcFile('self', `net/${name}`),
  );

  return listenersIn(
    tables.map((table) => table ?? ''),
    protocol,
  );
}

/** Reads a TCP table up to its first connection. The kernel lists the listeners first, and a busy machine has many rows. */
function readTcpListeners(name: string): string {
  const descriptor = openSync(`/proc/self/net/${name}`, 'r');
  const buffer = Buffer.allocUnsafe(tableReadBytes);
  let table = '';

  try {
    for (let length = readSync(descriptor, buffer); length > 0; length = readSync(descriptor, buffer)) {
      table += buffer.toString('latin1', 0, length);
      if (connectionPattern.test(table)) break;
    }
  } finally {
    closeSync(descriptor);
  }

  return table;
}

function listenersIn(tables: readonly string[], protocol: Protocol): readonly Listener[] {
  return socketsIn(tables).filter(({ state }) => state === listeningStates[protocol]);
}

function socketsIn(tables: readonly string[]): readonly Listener[] {
  const lines = tables.flatMap((table) => table.split('\n').slice(1));

  return lines.flatMap((line) => {
    const [, local = '', , state, , , , uid, , inode = ''] = line.trim().split(/\s+/);
    if (state === undefined) return [];

    const [address = '', port = ''] = local.split(':');
    return { address, port: Number.parseInt(port, 16), uid: Number(uid), inode, state };
  });
}

function isBeyondLoopback({ address }: Listener): boolean {
  return !loopbackPattern.test(address);
}

function portsOf(listeners: readonly Listener[]): readonly number[] {
  return [...new Set(listeners.map(({ port }) => port))];
}

/** Empty if the process has just exited. */
function socketsOf(pid: number): readonly string[] {
  return (attempt(() => readdirSync(`/proc/${pid}/fd`)) ?? []).flatMap((fd) => {
    const link = attempt(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? '';
    return /^socket:\[(\d+)\]$/.exec(link)?.[1] ?? [];
  });
}
