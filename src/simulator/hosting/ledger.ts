import type { VolumeChange } from './points/volumeContent.ts';
import { WriteJournal } from './points/writeJournal.ts';
import type { RunLog } from './runLog.ts';

/** A commit that a client has learnt of. */
export interface Acknowledged {
  readonly lineage: string;
  /** The log up to `position`, which counts from 1, has this commit and all earlier ones. */
  readonly log: readonly number[];
  readonly position: number;
}

export interface Migration {
  /** The version of the schema that it creates. */
  readonly schema: number;
  readonly entry: number;
}

/** All commits of the databases and the volume, regardless of their copies. An entry of a log is the number of its commit. */
export class Ledger {
  readonly migrations: Migration[] = [];
  /** By entry: the id of the restore point that it marks. */
  readonly marks = new Map<number, string>();
  readonly volumeChanges = new Map<number, VolumeChange>();
  readonly writes = new WriteJournal();
  readonly #log: RunLog;
  readonly #timesMs: number[] = [];
  readonly #acknowledged = new Map<number, Acknowledged>();
  /** By lineage: the acknowledged commit with the highest position. */
  readonly #last = new Map<string, Acknowledged>();

  constructor(log: RunLog) {
    this.#log = log;
  }

  /** Returns the acknowledged commit of a lineage with the highest position. */
  lastOf(lineage: string): Acknowledged | undefined {
    return this.#last.get(lineage);
  }

  newEntry(atMs = Date.now()): number {
    return this.#timesMs.push(atMs) - 1;
  }

  /** In milliseconds since 1970. */
  timeOf(entry: number): number {
    return this.#timesMs[entry]!;
  }

  acknowledgementOf(entry: number): Acknowledged | undefined {
    return this.#acknowledged.get(entry);
  }

  /** The migrations that a client sees after its commit. */
  migrationsUpTo({ log, position }: Acknowledged): readonly Migration[] {
    return this.migrations.filter(({ entry }) => log.lastIndexOf(entry, position - 1) >= 0);
  }

  /** Counts the transactions up to a commit. The commits that the model of PostgreSQL makes by itself are none. */
  xidOf({ log, position }: Acknowledged): number {
    const isTransaction = (entry: number): boolean =>
      this.marks.has(entry) || this.writes.has(entry) || this.migrations.some((one) => one.entry === entry);

    return log.slice(0, position).filter(isTransaction).length;
  }

  onAcknowledged(commit: Acknowledged): void {
    const { lineage, log, position } = commit;
    const entry = log[position - 1]!;
    const last = this.#last.get(lineage) ?? commit;
    this.#acknowledged.set(entry, commit);
    if (position >= last.position) this.#last.set(lineage, commit);

    const shared = Math.min(position, last.position) - 1;
    if (log[shared] !== last.log[shared]) this.#log.violate('OPS-1: a primary lacks a commit that was acknowledged');

    this.#checkMigration(entry, commit);
  }

  #checkMigration(entry: number, commit: Acknowledged): void {
    const schema = this.migrations.find((one) => one.entry === entry)?.schema;
    if (schema === undefined) return;

    if (this.migrationsUpTo(commit).filter((one) => one.schema === schema).length > 1)
      this.#log.violate(`OPS-3: the migration to schema ${schema} was applied twice`);
  }
}
