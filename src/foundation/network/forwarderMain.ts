import type { Socket } from 'node:net';
import { acceptPreamble, joinStreams } from './connection.ts';
import { forwarderIdleMs, forwarderLingerMs, streamsMax } from './limits.ts';
import { type HandoverMessage, SocketReceiver } from './socketHandover.ts';

let streams = 0;

const idleCheck = setInterval(() => {
  if (streams === 0) process.exit();
}, forwarderIdleMs).unref();

function forward(sockets: readonly Socket[]): void {
  const [source, target] = sockets;
  if (source === undefined || target === undefined || streams >= streamsMax) {
    for (const socket of sockets) socket.destroy();
    return;
  }

  streams++;
  source.once('close', () => {
    streams--;
    idleCheck.refresh();
  });

  acceptPreamble(source);
  joinStreams(source, target);
}

const receiver = new SocketReceiver<undefined>(forward);
process.on('message', (message, socket) => receiver.onMessage(message as HandoverMessage<undefined>, socket as Socket));

// Requests that are under way complete while their peers find another path.
process.on('disconnect', () => setTimeout(() => process.exit(), forwarderLingerMs).unref());
// A terminal signals the whole process group, but the peer needs its paths until it has stopped.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const)
  process.on(signal, () => undefined);
