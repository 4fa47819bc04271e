import { readFile } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { isAppUid } from '../isolation/appUsers.ts';
import { loopbackHosts, loopbackPattern } from '../ports.ts';

/** A row of `/proc/net/tcp`: its address and port, the port of its partner, its user and its inode. */
const rowPattern = /^ *\d+: (\w+):(\w+) \w+:(\w+) \w\w \S+ \S+ \S+ +(\d+) +\d+ (\d+) /gm;

/** Reading the tables takes milliseconds, so a connection is looked up once. */
const answers = new WeakMap<Socket, Promise<boolean>>();

/** Whether the client of a connection on loopback may be a process of an application. */
export function isOfApplication(socket: Socket): Promise<boolean> {
  const answer = answers.get(socket) ?? lookUp(socket);
  answers.set(socket, answer);

  return answer;
}

async function lookUp(socket: Socket): Promise<boolean> {
  // JAIL-4: the firewall gives applications no other address of loopback.
  if (!loopbackHosts.includes(socket.remoteAddress?.replace('::ffff:', '') ?? '127.0.0.1')) return false;

  // A table that changes while it is read can lack a row.
  const uid = (await clientUidOf(socket)) ?? (await clientUidOf(socket));
  return uid === undefined || isAppUid(uid);
}

/** Returns undefined if the client has closed its socket, which then shows no user. */
async function clientUidOf({ localPort, remotePort }: Socket): Promise<number | undefined> {
  for (const name of ['tcp', 'tcp6']) {
    // A machine without IPv6 has no such table.
    const table = await readFile(`/proc/self/net/${name}`, 'latin1').catch(() => '');

    for (const [, address = '', from = '', to = '', uid, inode] of table.matchAll(rowPattern)) {
      const hasPorts = Number.parseInt(from, 16) === remotePort && Number.parseInt(to, 16) === localPort;
      if (hasPorts && inode !== '0' && loopbackPattern.test(address)) return Number(uid);
    }
  }

  return undefined;
}
