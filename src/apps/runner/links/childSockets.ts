import type { ChildProcess } from 'node:child_process';
import { type PortConnection, SocketSender } from '../../../foundation/network/index.ts';
import { noPaths } from '../../../foundation/network/protocol/index.ts';
import type { ChildService, PathOrder, SocketNote, StreamRequest } from './messages.ts';

/** Makes connections to the ports of other peers. It rejects if there is no path. */
export interface PortConnector {
  connect(peer: string): Promise<PortConnection>;
}

/** Gives a child process its paths and its sockets, so that the bytes of its streams do not pass through this one. */
export class ChildSockets<Network extends PortConnector = PortConnector> {
  #child: { readonly process: ChildProcess; readonly sender: SocketSender<SocketNote> } | undefined;
  #order: PathOrder = { kind: 'paths', paths: noPaths, olderPeers: [] };
  /** The channels on which the child has streams. */
  usedChannels: ReadonlySet<string> = new Set();
  /** Missing until the peer has started. */
  network: Network | undefined;

  /** Called for each new process. */
  attach(process: ChildProcess): void {
    this.#child = { process, sender: new SocketSender(process) };
    this.usedChannels = new Set();
    this.#sendOrder();
  }

  follow(order: PathOrder): void {
    const isNews = this.#child !== undefined && JSON.stringify(order) !== JSON.stringify(this.#order);
    this.#order = order;
    if (isNews) this.#sendOrder();
  }

  /** Hands over a connection on which another peer asks for a stream. */
  accept(service: ChildService, { tcp, channel }: PortConnection): void {
    if (this.#child === undefined) tcp.destroy();
    else void this.#child.sender.send([tcp], { kind: 'accepted', service, channel });
  }

  onRequest(message: StreamRequest): void {
    if (message.kind === 'use') {
      this.usedChannels = new Set(message.channels);
      return;
    }

    const { request, peer } = message;
    const sender = this.#child?.sender;
    this.network?.connect(peer).then(
      ({ tcp, channel }) => sender?.send([tcp], { kind: 'connected', request, channel }),
      () => sender?.send([], { kind: 'unreachable', request }),
    );
  }

  #sendOrder(): void {
    if (this.#child?.process.connected) this.#child.process.send(this.#order, () => undefined);
  }
}
