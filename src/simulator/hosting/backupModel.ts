import type { Disk } from '../models/index.ts';
import type { Ledger } from './ledger.ts';

/** A base backup with the commits after it. */
interface Chain {
  /** In milliseconds since 1970. */
  readonly beganMs: number;
  log: readonly number[];
  length: number;
}

/** Models a backup folder that all peers reach, with one chain for each lineage of the database. */
export class BackupModel {
  readonly #ledger: Ledger;
  readonly #chains = new Map<string, Chain>();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  /** Returns when the base backup of a lineage was written. */
  beganMsOf(lineage: string): number | undefined {
    return this.#chains.get(lineage)?.beganMs;
  }

  archive({ lineage, log }: Disk): void {
    const chain = this.#chains.get(lineage) ?? { beganMs: Date.now(), log, length: 0 };
    this.#chains.set(lineage, chain);
    if (log.length <= chain.length) return;

    chain.log = log;
    chain.length = log.length;
  }

  /** Returns the commits up to a time. `incomplete`: no later one is saved, so some may be missing. */
  read(atMs: number): number[] | 'too early' | 'incomplete' {
    const chain = [...this.#chains.values()].findLast(({ beganMs }) => beganMs <= atMs);
    if (chain === undefined) return 'too early';

    const end = chain.log.findIndex((entry) => this.#ledger.timeOf(entry) > atMs);
    return end < 0 || end >= chain.length ? 'incomplete' : chain.log.slice(0, end);
  }
}
