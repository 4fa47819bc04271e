import { contains, type Key, reservedFrom } from '../../../foundation/base/index.ts';
import type { Applier } from '../applier.ts';
import { type CellConfig, rangeOfConfig } from '../cellConfig.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import type { Leadership } from '../consensus/leadership.ts';
import { reachFailpoint } from '../failpoints.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import { isReservedCell, mustGiveUpReserved } from './reservedCell.ts';

/** Runs on the leader: splits its cell by a stop-sign with two successors, which keep the members. */
export class Splitter {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #applier: Pick<Applier, 'state' | 'pendingSplits'>;

  constructor(context: ReplicaContext, acceptor: Acceptor, applier: Pick<Applier, 'state' | 'pendingSplits'>) {
    this.#context = context;
    this.#acceptor = acceptor;
    this.#applier = applier;
  }

  /** Gives the system's records a cell of their own, as soon as every peer knows it (RES-1). */
  tick(leadership: Leadership): void {
    if (mustGiveUpReserved(this.#acceptor.config, this.#applier.state.level)) this.split(leadership, reservedFrom);
  }

  /** Proposes a new cell that starts at the key; false if that is not possible now. */
  split(leadership: Leadership, at: Key): boolean {
    const { config } = this.#acceptor;
    const { cell, epoch, from } = config;
    const isFree = leadership.isLeading && leadership.stopSign === undefined && !this.#context.takesNoWrites;
    const isBusy = this.#applier.state.stage !== undefined || !this.#applier.pendingSplits.isEmpty;
    if (!isFree || isBusy || !contains(rangeOfConfig(config), at) || at === from) return false;
    if (this.#context.isRemovingMuch()) return false;

    const lower: CellConfig = { ...config, epoch: epoch + 1, to: at };
    // Random, so that no two splits, by any leaders, give two cells the same name.
    const upper: CellConfig = {
      ...lower,
      cell: this.#context.world.entropy.hex(16),
      from: at,
      to: config.to,
      // Replication factors are those of prefixes of users.
      degrees: isReservedCell({ from: at }) ? [] : config.degrees,
    };
    const where = isReservedCell(upper) ? 'after the keys of users' : `at ${JSON.stringify(at)}`;
    const text = () => `cell ${cell}: splits ${where}, the rest is cell ${upper.cell} (epoch ${epoch + 1})`;
    this.#context.world.log.note('info', 'cell', text);
    leadership.propose({ kind: 'split', lower, upper });
    reachFailpoint(this.#context.world.log, 'split/1 proposed');
    return true;
  }
}
