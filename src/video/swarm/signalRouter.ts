import type { Bytes } from '../../base/index.ts';
import type { HubSocket } from './hubSocket.ts';
import { signalHopsMax } from './limits.ts';
import type { Link, Links } from './links.ts';
import type { LinkMessage } from './messages.ts';
import { distance, isId, keyOfStripe } from './positions.ts';

type Relay = Extract<LinkMessage, { kind: 'relay' }>;

export interface SignalRouterHost {
  readonly id: string;
  readonly links: Links;
  readonly socket: HubSocket;
  successor(): string | undefined;
}

/**
 * Delivers offers and answers. Within a site they follow the open links towards the receiver's position, and need no
 * peer. If no link leads nearer, the first viewer with a WebSocket hands them to the coordinator.
 */
export class SignalRouter {
  readonly #host: SignalRouterHost;

  constructor(host: SignalRouterHost) {
    this.#host = host;
  }

  send(to: string, signal: Bytes, isLocal: boolean): void {
    const { socket } = this.#host;
    if (isLocal && this.#host.successor() !== undefined)
      this.route({ kind: 'relay', to, signal, leg: 'ring', hops: 0 });
    else socket.send({ kind: 'signal', to, signal, mayEnterRing: isLocal });
  }

  route(relay: Relay): void {
    const { id, links, socket } = this.#host;
    const { to, signal, leg, hops } = relay;
    if (to === id) return links.onSignal(signal);
    if (hops >= signalHopsMax || !isId(to)) return;
    const nearer = leg === 'up' ? undefined : this.#nearerTo(to);
    if (nearer !== undefined) return links.send(nearer, { ...relay, hops: hops + 1 });
    if (leg === 'down') return;
    if (socket.isReady) return socket.send({ kind: 'signal', to, signal, mayEnterRing: true });
    // The owner of a stripe has a socket. It is the viewer nearest to the key, or the successor of that one.
    const next = this.#nearerTo(keyOfStripe(0)) ?? links.get(this.#host.successor() ?? '');
    if (next !== undefined) links.send(next, { ...relay, leg: 'up', hops: hops + 1 });
  }

  #nearerTo(key: string): Link | undefined {
    let [best, bestDistance]: [Link | undefined, number] = [undefined, distance(this.#host.id, key)];
    for (const link of this.#host.links.open)
      if (link.isLocal && distance(link.id, key) < bestDistance) [best, bestDistance] = [link, distance(link.id, key)];
    return best;
  }
}
