import { readdirSync, readlinkSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { attempt } from '../../base/index.ts';
import { peerConnectMsMax, portFrom, portTo } from './limits.ts';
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
  const sockets = new Set(pids.flatMap(socketsOf));
  const tables = sockets.size === 0 ? [] : tableNames.map((name) => readProcFile('self', name));

  return portsIn(tables, (_address, inode) => sockets.has(inode));
}

/** The ports in the network namespace of a process, except those on loopback. None until it has left that of the runner. */
export async function portsInNetworkOf(pid: number, protocol: 'tcp' | 'udp' = 'tcp'): Promise<readonly number[]> {
  const [theirs, own] = [pid, 'self'].map((one) => attempt(() => readlinkSync(`/proc/${one}/ns/net`)));
  if (theirs === own) return [];

  // A table is missing after the end of the process, and on a machine without that version of IP.
  const tables = [protocol, `${protocol}6`].map((name) => readFile(`/proc/${pid}/net/${name}`, 'utf8').catch(() => ''));
  return portsIn(await Promise.all(tables), (address) => !loopbackPattern.test(address), protocol);
}

/** 127.0.0.0/8 and ::1, as a little-endian kernel prints them. */
const loopbackPattern = /7F$|^0{24}01000000$/;
const tableNames = ['net/tcp', 'net/tcp6'];
/** For UDP: that of a socket without a fixed partner. */
const listeningStates = { tcp: '0A', udp: '07' } as const;

function portsIn(
  tables: readonly string[],
  isWanted: (address: string, inode: string) => boolean,
  protocol: 'tcp' | 'udp' = 'tcp',
): readonly number[] {
  const lines = tables.flatMap((table) => table.split('\n').slice(1));
  const ports = lines.flatMap((line) => {
    const [, local = '', , state, , , , , , inode = ''] = line.trim().split(/\s+/);
    const [address = '', port = ''] = local.split(':');
    return state === listeningStates[protocol] && isWanted(address, inode) ? [Number.parseInt(port, 16)] : [];
  });

  return [...new Set(ports)];
}

/** Empty if the process has just exited. */
function socketsOf(pid: number): readonly string[] {
  return (attempt(() => readdirSync(`/proc/${pid}/fd`)) ?? []).flatMap((fd) => {
    const link = attempt(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? '';
    return /^socket:\[(\d+)\]$/.exec(link)?.[1] ?? [];
  });
}
