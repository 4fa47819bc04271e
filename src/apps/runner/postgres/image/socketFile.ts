import { closeSync, constants, fstatSync, openSync } from 'node:fs';
import { connect, Socket } from 'node:net';
import { attempt } from '../../../../foundation/base/index.ts';

/** `O_PATH` of Linux, which Node does not name. */
const pathOnly = 0o1000_0000;

/** PG-13: connects to a socket that a container could replace by a link to any other one. It fails for such a link. */
export function connectWithoutLink(path: string): Socket {
  const file = attempt(() => openSync(path, pathOnly | constants.O_NOFOLLOW));
  const isSocket = file !== undefined && fstatSync(file).isSocket();
  const socket = isSocket ? connect(`/proc/self/fd/${file}`) : new Socket().destroy(new Error(`${path} is no socket`));

  return file === undefined ? socket : socket.once('close', () => closeSync(file));
}
