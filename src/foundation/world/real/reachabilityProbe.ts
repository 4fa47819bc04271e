import { connect } from 'node:net';
import type { HostAndPort } from '../../base/index.ts';
import { knockTimeoutMs } from './limits.ts';

/** Checks whether an address can be reached now, with a connection that is closed at once. */
export function probeReachable(at: HostAndPort, tell: (isReached: boolean) => void): void {
  const socket = connect(at);
  let isReached = false;
  // After a stall of this process the answer may have arrived but not been read yet, so the sockets are read once more.
  const patience = setTimeout(() => setImmediate(() => socket.destroy()), knockTimeoutMs);

  socket.on('connect', () => {
    isReached = true;
    socket.destroy();
  });

  // The reason does not matter: `close` follows.
  socket.on('error', () => undefined);
  socket.on('close', () => {
    clearTimeout(patience);
    tell(isReached);
  });
}
