import type { Bytes } from '../../foundation/base/index.ts';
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
  isInRing(): boolean;
}

/**
 * Delivers offers and answers. Within a site they follow the open links towards the receiver's position, and need no
 * peer. If no link leads nearer, the first viewer with a WebSocket hands them to the coordinator. From there they may
 * take detours, because the links of rings that merge have dead ends.
 */
export class SignalRouter {
  readonly #host: SignalRouterHost;

  constructor(host: SignalRouterHost) {
    this.#host = host;
  }

  send(to: string, signal: Bytes, isLocal: boolean): void {
    const { socket } = this.#host;
    if (isLocal && this.#host.isInRing()) this.route({ kind: 'relay', to, signal, leg: 'ring', visited: [] });
    else socket.send({ kind: 'signal', to, signal, mayEnterRing: isLocal });
  }

  route(relay: Relay): void {
    const { id, links, socket } = this.#host;
    const { to, signal, visited } = relay;
    if (to === id) return links.onSignal(signal);
    if (visited.length >= signalHopsMax || !isId(to)) return;

    const pass = (next: Link | undefined, leg: Relay['leg']): void =>
      next && links.send(next, { ...relay, leg, visited: [...(leg === relay.leg ? visited : []), id] });
    const nearest = this.#nearestTo(to, visited);
    if (relay.leg === 'down' || nearest?.id === to) return pass(nearest, relay.leg);
    if (relay.leg === 'ring' && nearest !== undefined && distance(nearest.id, to) < distance(id, to))
      return pass(nearest, 'ring');
    if (socket.isReady) return socket.send({ kind: 'signal', to, signal, mayEnterRing: true });
    // The owner of a stripe has a socket.
    pass(this.#nearestTo(keyOfStripe(0), relay.leg === 'up' ? visited : []), 'up');
  }

  #nearestTo(key: string, visited: readonly string[]): Link | undefined {
    let best: Link | undefined;
    for (const link of this.#host.links.open) {
      const isNearer = best === undefined || distance(link.id, key) < distance(best.id, key);
      if (link.isLocal && isNearer && !visited.includes(link.id)) best = link;
    }
    return best;
  }
}
