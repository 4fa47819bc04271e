import { type Context, component, event, port } from '../../component/index.ts';
import { type Address, Links, type World } from '../../world/index.ts';
import type { Contact } from '../ring/index.ts';
import { shuffleEveryMs } from './limits.ts';
import { type Acquaintance, type SamplingMessage, samplingProtocol } from './messages.ts';
import { Sample } from './sample.ts';

/** A random sample of peers, from which gossip protocols choose their partners. */
export const Sampling = port('sampling', {
  requests: {
    /** Adds peers that were learned elsewhere, such as the contact of a joining peer. */
    introduce: event<{ readonly peers: readonly Contact[] }>(),
  },
  indications: {
    /** The sample after an exchange. */
    sampled: event<{ readonly peers: readonly Contact[] }>(),
  },
});

export interface SamplerInit {
  readonly world: World;
  readonly self: Contact;
  /** Time between two exchanges; undefined for the default in `limits.ts`. */
  readonly everyMs: number | undefined;
}

const ports = { provides: { sampling: Sampling }, requires: { network: samplingProtocol.port, links: Links } } as const;

/**
 * Keeps a random sample of all peers by exchanging a part of it with its oldest member (Cyclon). A dead peer is asked
 * at most once more by each peer that knew it, and disappears when it becomes the oldest.
 */
export const Sampler = component('sampler', {
  ...ports,
  setup: (context, init: SamplerInit) => void new Shuffler(context, init),
});

/** An exchange that waits for its answer. */
interface Exchange {
  readonly round: number;
  readonly with: Contact;
  readonly given: readonly Acquaintance[];
}

class Shuffler {
  readonly #context: Context<typeof ports.provides, typeof ports.requires>;
  readonly #sample: Sample;
  #round = 0;
  #open: Exchange | undefined;

  constructor(context: Context<typeof ports.provides, typeof ports.requires>, init: SamplerInit) {
    this.#context = context;
    this.#sample = new Sample(init.self, init.world.entropy);

    const { provides, requires } = context;
    provides.sampling.on.introduce(({ peers }) => this.#introduce(peers));
    requires.network.on.received(({ from, message }) => this.#receive(from, message));
    requires.links.on.down(({ address }) => this.#sample.forget({ address, id: '' }));

    const everyMs = init.everyMs ?? shuffleEveryMs;
    const tick = context.ref(() => {
      this.#shuffle();
      init.world.timer.after(everyMs, tick);
    });

    // Peers that started together should not exchange at the same time.
    context.onStart(() => void init.world.timer.after(init.world.entropy.fraction() * everyMs, tick));
  }

  #introduce(peers: readonly Contact[]): void {
    this.#sample.merge(
      peers.map((contact) => ({ contact, age: 0 })),
      [],
    );
    this.#tell();
  }

  #shuffle(): void {
    const partner = this.#sample.takeOldest();
    if (partner === undefined) return;
    const given = this.#sample.some(partner.address, true);
    this.#open = { round: ++this.#round, with: partner, given };
    this.#send(partner.address, { kind: 'shuffle', round: this.#round, some: given });
  }

  #receive(from: Address, message: SamplingMessage): void {
    if (message.kind === 'shuffle') {
      const given = this.#sample.some(from, false);
      this.#send(from, { kind: 'shuffled', round: message.round, some: given });
      this.#sample.merge(message.some, given);
    } else {
      const open = this.#open;
      if (open?.round !== message.round || open.with.address !== from) return;
      this.#open = undefined;
      this.#sample.merge(message.some, open.given);
      // If there is space the partner stays: in a small system every peer knows all others.
      this.#sample.fill(open.with);
    }
    this.#tell();
  }

  #tell(): void {
    this.#context.provides.sampling.emit.sampled({ peers: this.#sample.contacts });
  }

  #send(to: Address, message: SamplingMessage): void {
    this.#context.requires.network.emit.send({ to, message });
  }
}
