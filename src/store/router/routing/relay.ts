import { type Context, component } from '../../../foundation/component/index.ts';
import { Membership, PeerVersions, type View } from '../../../foundation/membership/index.ts';
import { type Address, Links } from '../../../foundation/world/index.ts';
import { accessProtocol, type RequestMessage } from '../../command/index.ts';
import { type RelayMessage, relayProtocol } from './relayMessages.ts';

const ports = {
  provides: { access: accessProtocol.port },
  requires: { network: accessProtocol.port, relay: relayProtocol.port, links: Links, membership: Membership },
} as const;
type Ports = Context<typeof ports.provides, typeof ports.requires>;

interface RelayInit {
  readonly address: Address;
}

/**
 * Sends requests to leaders, and their answers back. If the link to a peer is cut, it also sends them through one third
 * peer, never two. Otherwise everything that needs both peers would wait for the link.
 */
export const Relay = component('relay', {
  ...ports,
  setup: (context, { address }: RelayInit) => void new Detours(context, address),
});

class Detours {
  readonly #ports: Ports;
  readonly #address: Address;
  readonly #versions = new PeerVersions();
  /** Peers that are not reachable directly, as far as is known. */
  readonly #cut = new Set<Address>();
  #view: View | undefined;
  #turn = 0;

  constructor(context: Ports, address: Address) {
    this.#ports = context;
    this.#address = address;

    const { network, relay, links, membership } = context.requires;
    const { access } = context.provides;
    access.on.send(({ to, message }) => this.#send(to, message));
    network.on.received((event) => access.emit.received(event));
    relay.on.received(({ from, message }) => this.#receive(from, message));
    links.on.down(({ address: of }) => void this.#cut.add(of));
    links.on.up(({ address: of }) => void this.#cut.delete(of));
    membership.on.hint((fact) => this.#versions.learn(fact));

    membership.on.view((view) => {
      this.#view = view;
      const known = new Set(view.peers.map((peer) => peer.address));
      for (const one of this.#cut) if (!known.has(one)) this.#cut.delete(one);
    });
  }

  /** The message is sent both ways and may arrive twice. Every receiver can handle that. */
  #send(to: Address, message: RequestMessage): void {
    this.#ports.requires.network.emit.send({ to, message });
    if (this.#cut.size === 0 || this.#versions.level === 0 || !this.#cut.has(to)) return;
    const helper = this.#helperTo(to);
    if (helper !== undefined)
      this.#ports.requires.relay.emit.send({ to: helper, message: { kind: 'carry', to, message } });
  }

  /** A peer that is reachable from here, in turn: some of them may not reach the receiver. */
  #helperTo(to: Address): Address | undefined {
    const peers = this.#view?.peers ?? [];
    const isThere = peers.some(({ address, status }) => address === to && status === 'alive');
    if (!isThere) return undefined;

    const helpers = peers.filter(
      ({ address, status }) =>
        status === 'alive' && address !== to && address !== this.#address && !this.#cut.has(address),
    );
    return helpers[this.#turn++ % Math.max(1, helpers.length)]?.address;
  }

  #receive(from: Address, message: RelayMessage): void {
    if (message.kind === 'carried') {
      this.#ports.provides.access.emit.received({ from: message.from, message: message.message });
    } else {
      const carried = { kind: 'carried', from, message: message.message } as const;
      this.#ports.requires.relay.emit.send({ to: message.to, message: carried });
    }
  }
}
