import { unreachable } from '../../base/index.ts';
import { type Context, component, event, port } from '../../component/index.ts';
import type { Address, World } from '../../world/index.ts';
import type { Contact } from '../ring/index.ts';
import { Average, type AverageView } from './average.ts';
import { averageEveryMs } from './limits.ts';
import { type Estimate, estimateOf, type LoadSample, massOf } from './loadEstimate.ts';
import { type AverageMessage, averageProtocol } from './messages.ts';
import { Sampling } from './sampler.ts';

/** Estimates about all peers. Every peer gets approximately the same values. */
export const Aggregates = port('aggregates', {
  requests: {
    /** The values that this peer contributes from the next epoch on. */
    report: event<LoadSample>(),
  },
  indications: {
    /** The estimate of this peer after one more exchange. Use it when it is settled. */
    estimated: event<Estimate>(),
  },
});

export interface AggregatorInit {
  readonly world: World;
  /** Whether this peer starts the first epoch, as the first peer of a system does. */
  readonly isFirst: boolean;
  /** Time between two exchanges; undefined for the default in `limits.ts`. */
  readonly everyMs: number | undefined;
  /**
   * Passes this peer's state to the checks of a simulation. The returned function is called whenever the state may have
   * changed, and by what.
   */
  readonly show?: (view: AverageView) => (by: 'message' | 'cycle') => void;
}

const ports = {
  provides: { aggregates: Aggregates },
  requires: { network: averageProtocol.port, sampling: Sampling },
} as const;

/**
 * Computes averages by gossip, in epochs: mean, deviation, extremes and histogram of the load, and the number of peers
 * from the mean gap (Shafaat, Ghodsi and Haridi 2008). An epoch that starts at one peer starts at all of them, with the
 * values that each reports at that time.
 */
export const Aggregator = component('aggregator', {
  ...ports,
  setup: (context, init: AggregatorInit) => void new Averager(context, init),
});

class Averager {
  readonly #context: Context<typeof ports.provides, typeof ports.requires>;
  readonly #init: AggregatorInit;
  readonly #average: Average;
  readonly #changed: ReturnType<NonNullable<AggregatorInit['show']>> | undefined;
  #partners: readonly Contact[] = [];
  #loadSample: LoadSample = { gap: 1, load: 0 };

  constructor(context: Context<typeof ports.provides, typeof ports.requires>, init: AggregatorInit) {
    this.#context = context;
    this.#init = init;

    const begin = (): ReturnType<typeof massOf> => massOf(this.#loadSample);
    this.#average = new Average(begin, (epoch, mass, isSettled) => {
      context.provides.aggregates.emit.estimated(estimateOf(epoch, mass, isSettled));
    });

    this.#changed = init.show?.(this.#average);
    const { provides, requires } = context;
    provides.aggregates.on.report((loadSample) => {
      this.#loadSample = loadSample;
    });

    requires.sampling.on.sampled(({ peers }) => {
      this.#partners = peers;
    });

    requires.network.on.received(({ from, message }) => {
      this.#receive(from, message);
      this.#changed?.('message');
    });

    this.#start();
  }

  #start(): void {
    const { world, isFirst, everyMs = averageEveryMs } = this.#init;
    const tick = this.#context.ref(() => {
      this.#tick();
      this.#changed?.('cycle');
      world.timer.after(everyMs, tick);
    });
    this.#context.onStart(() => {
      if (isFirst) this.#average.begin(1);
      world.timer.after(world.entropy.fraction() * everyMs, tick);
    });
  }

  #tick(): void {
    const { entropy } = this.#init.world;
    const again = this.#average.nextCycle();
    const hopeful = this.#partners.filter(({ address }) => !this.#average.isSilent(address));
    const partners = hopeful.length > 0 ? hopeful : this.#partners;
    const partner = again?.with ?? partners[Math.floor(entropy.fraction() * partners.length)]?.address;
    if (partner === undefined) return;
    this.#send(partner, again?.message ?? this.#average.ask(partner));
  }

  #receive(from: Address, message: AverageMessage): void {
    switch (message.kind) {
      case 'average':
        return this.#send(from, this.#average.answer(from, message));
      case 'averaged':
        return this.#average.answered(message);
      case 'refused':
        return this.#average.refused(message);
      default:
        unreachable(message);
    }
  }

  #send(to: Address, message: AverageMessage): void {
    this.#context.requires.network.emit.send({ to, message });
  }
}
