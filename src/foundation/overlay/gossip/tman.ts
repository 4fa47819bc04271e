import { type Context, component, event, port } from '../../component/index.ts';
import { type Address, Links, type World } from '../../world/index.ts';
import type { Contact } from '../ring/index.ts';
import { approachEveryMs, approachQuietRounds } from './limits.ts';
import { type Acquaintance, type ApproachMessage, approachProtocol } from './messages.ts';
import { Nearest } from './nearest.ts';
import { Sampling } from './sampler.ts';

/** The neighbours of a peer on the ring, found by gossip. This is how a large ring forms quickly from nothing. */
export const RingNeighbours = port('approaches', {
  indications: {
    /**
     * No nearer peer was heard of for some rounds. The nearest come first. This is only a hint: ask the peers
     * themselves.
     */
    arrived: event<{ readonly before: readonly Contact[]; readonly behind: readonly Contact[] }>(),
  },
});

export interface TManInit {
  readonly world: World;
  readonly self: Contact;
  /** Time between two exchanges; undefined for the default in `limits.ts`. */
  readonly everyMs: number | undefined;
}

const ports = {
  provides: { approaches: RingNeighbours },
  requires: { network: approachProtocol.port, sampling: Sampling, links: Links },
} as const;

/**
 * T-Man on a ring: in each round a peer sends one of its nearest peers those that are near to it, and gets those near
 * to itself. A ring of any size is complete after about log N rounds. A peer stops asking when it hears nothing new,
 * but always answers.
 */
export const TMan = component('approacher', {
  ...ports,
  setup: (context, init: TManInit) => void new Approach(context, init),
});

class Approach {
  readonly #context: Context<typeof ports.provides, typeof ports.requires>;
  readonly #init: TManInit;
  readonly #nearest: Nearest;
  #sample: readonly Acquaintance[] = [];
  #quietRounds = 0;
  #turn = 0;

  constructor(context: Context<typeof ports.provides, typeof ports.requires>, init: TManInit) {
    this.#context = context;
    this.#init = init;
    this.#nearest = new Nearest(init.self);

    const { sampling, network, links } = context.requires;
    sampling.on.sampled(({ peers }) => {
      this.#sample = peers.map((contact) => ({ contact, age: 1 }));
    });

    network.on.received(({ from, message }) => this.#receive(from, message));
    links.on.down((gone) => this.#nearest.forget(gone));

    const everyMs = init.everyMs ?? approachEveryMs;
    const tick = context.ref(() => {
      this.#round();
      init.world.timer.after(everyMs, tick);
    });

    context.onStart(() => void init.world.timer.after(init.world.entropy.fraction() * everyMs, tick));
  }

  #round(): void {
    if (this.#quietRounds > approachQuietRounds) return;

    this.#nearest.grow();
    const partner = this.#partner();
    if (partner === undefined) return;

    const { id: place } = this.#init.self;
    this.#send(partner.address, { kind: 'approach', place, some: this.#nearest.around(partner.id, this.#sample) });
    if (++this.#quietRounds !== approachQuietRounds) return;

    const { before, behind } = this.#nearest;
    this.#context.provides.approaches.emit.arrived({ before, behind });
  }

  /**
   * One of the nearest peers on either side, in turn, or a random one, which may know peers that no near one has heard
   * of.
   */
  #partner(): Contact | undefined {
    const { entropy } = this.#init.world;
    const { behind, before } = this.#nearest;
    const byChance = this.#sample.map(({ contact }) => contact);
    const lists = [behind, before, byChance].filter(({ length }) => length > 0);
    const list = lists[this.#turn++ % Math.max(1, lists.length)] ?? [];
    return list[Math.floor(entropy.fraction() ** 2 * list.length)];
  }

  #receive(from: Address, message: ApproachMessage): void {
    if (message.kind === 'approach') {
      this.#send(from, { kind: 'approached', some: this.#nearest.around(message.place, this.#sample) });
    }
    if (this.#nearest.learn(message.some)) this.#quietRounds = 0;
  }

  #send(to: Address, message: ApproachMessage): void {
    this.#context.requires.network.emit.send({ to, message });
  }
}
