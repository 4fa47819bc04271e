import type { RemoteInfo, Socket } from 'node:dgram';
import { udpFlowIdleMs, udpFlowsMax } from '../limits.ts';
import { DatagramStream } from './datagramStream.ts';

interface Flow {
  readonly stream: DatagramStream;
  readonly expiry: NodeJS.Timeout;
}

/** Gives each sender to a UDP socket a stream, like a connection. After that has closed, its next datagram begins another. */
export function serveFlows(socket: Socket, accept: (flow: DatagramStream, address: string) => void): Socket {
  /** The one that has been silent longest comes first. */
  const flows = new Map<string, Flow>();

  const end = (key: string, flow: Flow): void => {
    if (flows.get(key) === flow) flows.delete(key);
    clearTimeout(flow.expiry);
    flow.stream.destroy();
  };

  const begin = (key: string, { address, port }: RemoteInfo): Flow => {
    if (flows.size >= udpFlowsMax) end(...flows.entries().next().value!);

    const stream = new DatagramStream((reply) => {
      flow.expiry.refresh();
      socket.send(reply, port, address);
    });
    const flow = { stream, expiry: setTimeout(() => stream.destroy(), udpFlowIdleMs).unref() };

    stream.once('close', () => end(key, flow));
    accept(stream, address);
    return flow;
  };

  socket.on('error', () => undefined);
  socket.once('close', () => {
    for (const entry of flows) end(...entry);
  });

  return socket.on('message', (datagram, sender) => {
    // No reply can go to port 0.
    if (sender.port === 0) return;

    const key = `${sender.address} ${sender.port}`;
    const flow = flows.get(key) ?? begin(key, sender);
    flows.delete(key);
    flows.set(key, flow);

    flow.expiry.refresh();
    flow.stream.receive(datagram);
  });
}
