import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { createServer } from 'node:net';
import { attempt } from '../../base/index.ts';
import { portFrom, portTo } from '../limits.ts';
import type { ProcessGroup } from './processGroup.ts';
import { processes } from './processTable.ts';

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

/** The ports on which the processes of a group listen. */
export function listeningPorts(group: ProcessGroup): readonly number[] {
  const own = group.membersIn(processes());
  if (own.length === 0) return [];

  const sockets = new Set(own.flatMap(({ pid }) => socketsOf(pid)));
  const tables = ['tcp', 'tcp6'].flatMap((name) => tableOf(name).split('\n').slice(1));
  const ports = tables.flatMap((line) => {
    const [, local = '', , state, , , , , , inode = ''] = line.trim().split(/\s+/);
    return state === '0A' && sockets.has(inode) ? [Number.parseInt(local.split(':')[1]!, 16)] : [];
  });

  return [...new Set(ports)];
}

/** Empty on a machine without that version of IP. */
function tableOf(name: string): string {
  return attempt(() => readFileSync(`/proc/net/${name}`, 'utf8')) ?? '';
}

/** Empty if the process has just exited. */
function socketsOf(pid: number): readonly string[] {
  return (attempt(() => readdirSync(`/proc/${pid}/fd`)) ?? []).flatMap((fd) => {
    const link = attempt(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? '';
    return /^socket:\[(\d+)\]$/.exec(link)?.[1] ?? [];
  });
}
