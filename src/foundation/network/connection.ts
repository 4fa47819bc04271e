import { randomBytes } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { splitAddress } from '../base/index.ts';
import { readLine } from '../security/index.ts';
import { dialMsMax, keepAliveMs, preambleBytesMax, stepMsMax, tokenBytes, turnBytesMax } from './limits.ts';
import { countPassedBytes } from './passedBytes.ts';
import { formatPreamble, type Preamble, parsePreamble } from './protocol/index.ts';

/** The reply to a preamble, from the process that now owns the connection. */
const acceptance = 'ok';

/** Returns a ticket or the id of a channel, which cannot be guessed. */
export function newToken(): string {
  return randomBytes(tokenBytes).toString('hex');
}

/** Keeps an error of the socket from ending the process. Its owner reacts to the `close` that follows. */
export function ignoreErrors<T extends Duplex>(socket: T): T {
  return socket.on('error', () => undefined);
}

/** Waits until `begin` calls back. Rejects if the socket closes first, and closes it after the timeout. */
export function awaitStep<T>(socket: Socket, timeoutMs: number, begin: (done: (value: T) => void) => void): Promise<T> {
  return new Promise((resolve, reject) => {
    const onClose = (): void => reject(socket.errored ?? new Error('it closed the connection'));
    if (socket.destroyed) return onClose();

    let isDone = false;
    const expire = (): void => {
      if (!isDone) socket.destroy(new Error('no answer'));
    };
    // After a stall of this process the answer may have arrived, so the sockets are read once more.
    const timeout = setTimeout(() => setImmediate(expire), timeoutMs).unref();

    socket.once('close', onClose);
    begin((value) => {
      isDone = true;
      clearTimeout(timeout);
      socket.off('close', onClose);
      resolve(value);
    });
  });
}

/** Opens a TCP connection. `onSocket` gets it before it is connected. */
export async function dial(address: string, onSocket?: (socket: Socket) => void): Promise<Socket> {
  const options = { ...splitAddress(address), noDelay: true, keepAlive: true, keepAliveInitialDelay: keepAliveMs };
  const socket = ignoreErrors(connect(options));
  onSocket?.(socket);

  await awaitStep<void>(socket, dialMsMax, (done) => socket.once('connect', done));
  return socket;
}

export function writePreamble(socket: Socket, preamble: Preamble): void {
  socket.write(`${formatPreamble(preamble)}\n`);
}

/**
 * Sends a preamble and waits until it is accepted. Nothing else may be sent meanwhile: bytes that one process has read
 * do not follow the socket to another one (NET-4).
 */
export async function introduce(socket: Socket, preamble: Preamble): Promise<void> {
  writePreamble(socket, preamble);

  const reply = await readLine(socket, preambleBytesMax, stepMsMax);
  if (reply === acceptance) return;
  const reason = socket.destroyed || reply !== undefined ? 'it refused the connection' : 'no answer';
  socket.destroy();
  throw new Error(reason);
}

export function acceptPreamble(socket: Socket): void {
  socket.write(`${acceptance}\n`);
}

/** Returns undefined if no valid preamble arrives in time. */
export async function readPreamble(socket: Socket): Promise<Preamble | undefined> {
  const line = await readLine(socket.resume(), preambleBytesMax, stepMsMax);
  return line === undefined ? undefined : parsePreamble(line);
}

/** Passes bytes in both directions. When one side closes, the other one still gets what it has sent. */
export function joinStreams(a: Duplex, b: Duplex): void {
  const pass = (from: Duplex, to: Duplex): void => {
    ignoreErrors(from).once('close', () => to.end(() => to.destroy()));
    if (from.destroyed) to.destroy();
    else pipeInTurns(from, to);
  };
  pass(a, b);
  pass(b, a);
}

/** Node reads up to 2 MB from one socket before it looks at the next, so a bulk transfer would delay each request. */
function pipeInTurns(from: Duplex, to: Duplex): void {
  let turnBytes = 0;

  const resume = (): void => {
    if (!to.writableNeedDrain) from.resume();
  };

  from.pipe(to);
  from.on('data', (chunk: Buffer) => {
    countPassedBytes(chunk);

    turnBytes += chunk.length;
    if (turnBytes < turnBytesMax) return;

    turnBytes = 0;
    from.pause();
    setImmediate(resume);
  });
}
