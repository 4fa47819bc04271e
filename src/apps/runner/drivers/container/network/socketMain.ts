/** Opens sockets in the network namespace in which it runs, and passes them to its parent. No data flows through it. */
import { createSocket } from 'node:dgram';
import { connect, createServer } from 'node:net';
import { socketConnectMsMax } from '../limits.ts';

export interface SocketRequest {
  readonly id: number;
  readonly kind: 'listen' | 'connect' | 'udp';
  readonly host: string;
  readonly port: number;
  /** The own address of a connection. */
  readonly source?: string | undefined;
}

function open({ id, kind, host, port, source }: SocketRequest): void {
  const refuse = (): void => void process.send!(id);

  if (kind === 'listen') {
    const server = createServer((early) => early.destroy()).once('error', refuse);
    server.listen(port, host, () => process.send!(id, server, () => server.close()));
    return;
  }

  if (kind === 'udp') {
    const socket = createSocket('udp4').once('error', () => socket.close(refuse));
    socket.bind(port, host, () => process.send!(id, socket, () => socket.close()));
    return;
  }

  // A paused socket leaves the greeting of a server to the parent.
  const socket = connect({ host, port, timeout: socketConnectMsMax, ...(source && { localAddress: source }) }).pause();
  socket.once('timeout', () => socket.destroy(new Error('timeout'))).once('error', refuse);
  socket.once('connect', () => process.send!(id, socket.setTimeout(0)));
}

process.on('message', open);
process.on('disconnect', () => process.exit());
