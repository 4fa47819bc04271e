import type { LocalBackupState } from '../../../apps/hosting/index.ts';
import type { Disk } from '../../models/index.ts';
import type { Ledger } from '../ledger.ts';

/** A base backup with the commits after it. Times are in milliseconds since 1970. */
interface Chain {
  /** The name of its database. */
  readonly name: string;
  readonly beganMs: number;
  log: readonly number[];
  length: number;
  /** A recovery follows the last timeline, even if an earlier one has more commits. */
  timeline: number;
  /** It has all commits up to this time, although no later one shows that. */
  closedMs?: number;
}

/** Models the backups of databases in one place: a chain for each lineage. */
export class ChainModel {
  readonly #ledger: Ledger;
  readonly #chains = new Map<string, Chain>();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  /** Returns the times that each chain of a database reaches. That of the lineage `continued` has no end. */
  spansOf(name: string, continued: string | undefined): LocalBackupState['spans'] {
    return this.#chainsAt(name, Number.POSITIVE_INFINITY).map((chain) => {
      const { beganMs, closedMs = 0, log, length } = chain;
      const toMs = Math.max(beganMs, closedMs, length === 0 ? 0 : this.#ledger.timeOf(log[length - 1]!) - 1);

      return { fromMs: beganMs, toMs: chain === this.#chains.get(continued ?? '') ? undefined : toMs };
    });
  }

  /** Returns when the base backup of a lineage was written. */
  beganMsOf(lineage: string): number | undefined {
    return this.#chains.get(lineage)?.beganMs;
  }

  has(lineage: string, entry: number): boolean {
    const { log = [], length = 0 } = this.#chains.get(lineage) ?? {};

    return log.slice(0, length).includes(entry);
  }

  /** `nowMs`: on the clock of the primary. */
  archive(name: string, { lineage, log, timeline }: Disk, nowMs: number): void {
    const chain = this.#chains.get(lineage) ?? { name, beganMs: nowMs, log, length: 0, timeline };
    this.#chains.set(lineage, chain);
    if (timeline <= chain.timeline && log.length <= chain.length) return;

    chain.log = log;
    chain.length = log.length;
    chain.timeline = timeline;
  }

  /** Notes that the chain has the whole log of a primary that has refused clients since `closedMs`. */
  close(lineage: string, closedMs: number): void {
    const chain = this.#chains.get(lineage)!;

    // A former archiver that wakes takes nothing from the backups of its successor.
    chain.closedMs = Math.max(chain.closedMs ?? closedMs, closedMs);
  }

  /** Returns the commits up to a time, or all. `incomplete`: no later one is saved, so some may be missing. */
  read(name: string, atMs = Number.POSITIVE_INFINITY): number[] | 'too early' | 'incomplete' {
    const chain = this.#chainsAt(name, atMs).at(-1);
    if (chain === undefined) return 'too early';

    const saved = chain.log.slice(0, chain.length);
    const end = saved.findIndex((entry) => this.#ledger.timeOf(entry) > atMs);
    if (end >= 0) return saved.slice(0, end);

    return atMs === Number.POSITIVE_INFINITY || atMs <= (chain.closedMs ?? 0) ? saved : 'incomplete';
  }

  /** Returns the commits up to the first mark of a restore point. It tries each chain. */
  readPoint(name: string, point: string): number[] | 'too early' | 'incomplete' {
    const chains = this.#chainsAt(name, Number.POSITIVE_INFINITY);

    for (const { log, length } of chains) {
      const end = log.findIndex((entry) => this.#ledger.marks.get(entry) === point);
      if (end >= 0 && end < length) return log.slice(0, end);
    }

    return chains.length === 0 ? 'too early' : 'incomplete';
  }

  #chainsAt(name: string, atMs: number): readonly Chain[] {
    return [...this.#chains.values()].filter((one) => one.name === name && one.beganMs <= atMs);
  }
}
