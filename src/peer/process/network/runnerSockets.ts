import type { ChildProcess } from 'node:child_process';
import { type PeerNetwork, type PortConnection, SocketSender } from '../../../network/index.ts';
import { noPaths } from '../../../network/protocol/index.ts';
import type { PathOrder, SocketNote, StreamRequest } from '../../../runner/index.ts';

/** Gives the runner its paths and its sockets, so that the bytes of its streams do not pass through this thread. */
export class RunnerSockets {
  #runner: { readonly child: ChildProcess; readonly sender: SocketSender<SocketNote> } | undefined;
  #order: PathOrder = { kind: 'paths', paths: noPaths, olderPeers: [] };
  #usedChannels: ReadonlySet<string> = new Set();
  /** Missing until the peer has started. */
  network: Pick<PeerNetwork, 'connect' | 'demand'> | undefined;

  /** Called for each new process of the runner. */
  attach(child: ChildProcess): void {
    this.#runner = { child, sender: new SocketSender(child) };
    this.#usedChannels = new Set();
    this.#sendOrder();
  }

  follow(order: PathOrder): void {
    const isNews = this.#runner !== undefined && JSON.stringify(order) !== JSON.stringify(this.#order);
    this.#order = order;
    if (isNews) this.#sendOrder();
  }

  /** Hands over a connection on which another peer asks for a stream. */
  accept({ tcp, channel }: PortConnection): void {
    if (this.#runner === undefined) tcp.destroy();
    else void this.#runner.sender.send([tcp], { kind: 'accepted', channel });
  }

  isUsing(channel: string): boolean {
    return this.#usedChannels.has(channel);
  }

  onRequest(message: StreamRequest): void {
    if (message.kind === 'use') {
      this.#usedChannels = new Set(message.channels);
      return;
    }

    const { request, peer } = message;
    const sender = this.#runner?.sender;
    this.network?.connect(peer).then(
      ({ tcp, channel }) => sender?.send([tcp], { kind: 'connected', request, channel }),
      () => sender?.send([], { kind: 'unreachable', request }),
    );
  }

  #sendOrder(): void {
    if (this.#runner?.child.connected) this.#runner.child.send(this.#order, () => undefined);
  }
}
