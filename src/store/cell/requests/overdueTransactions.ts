import type { Address } from '../../../foundation/world/index.ts';
import { coordinatorOf, type TransactionName } from '../../command/index.ts';
import { overdueCheckMs } from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';

/**
 * Finds transactions that keep keys of a cell locked for too long. The leader tells the router of its own peer, which
 * finishes them if it can reach all participating cells. Then it tells the routers of other peers, one after the other,
 * because links may be cut. Two-phase commits can only be finished by their coordinator.
 */
export class Overdue {
  readonly #context: ReplicaContext;
  readonly #cell: string;
  #checkedMs = 0;
  /** The number of routers that were told of each transaction, by its id. */
  #told = new Map<string, number>();

  constructor(context: ReplicaContext, cell: string) {
    this.#context = context;
    this.#cell = cell;
  }

  tick(names: () => readonly TransactionName[]): void {
    const now = this.#context.world.clock.monotonicMs();
    if (now - this.#checkedMs < overdueCheckMs) return;

    this.#checkedMs = now;
    const told = new Map<string, number>();
    const byRouter = new Map<Address, TransactionName[]>();
    for (const name of names()) {
      const times = this.#told.get(name.id) ?? 0;
      told.set(name.id, times + 1);
      const to = coordinatorOf(name) ?? this.#router(times);
      byRouter.set(to, [...(byRouter.get(to) ?? []), name]);
    }

    this.#told = told;
    for (const [to, own] of byRouter) this.#context.answer(to, { kind: 'overdue', cell: this.#cell, names: own });
  }

  #router(times: number): Address {
    const { self, address } = this.#context;
    const others = this.#context.view()?.peers.filter(({ id, status }) => id !== self && status === 'alive') ?? [];
    return times === 0 || others.length === 0 ? address : others[(times - 1) % others.length]!.address;
  }
}
