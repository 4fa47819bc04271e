import { setTimeout as pause } from 'node:timers/promises';
import { type Database, hasNamedStandby, idOfSet, type PointPart } from '../../../apps/hosting/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { whenAnswered } from '../data/index.ts';
import { StagedPart } from '../points/index.ts';
import { type RunContext, waitPollMs } from '../workflows/index.ts';
import { aftercareMsMax, firstStandbyMsMax, onlyCopyAbsentMsMax } from './limits.ts';
import type { UpdateParts } from './updateParts.ts';

type Run = Pick<
  RunContext<{ readonly app: string }, unknown>,
  'id' | 'input' | 'by' | 'records' | 'requireLease' | 'signal' | 'say'
>;

export interface UpgradeTarget {
  readonly name: string;
  readonly major: number;
  /** The database in the restore point before the upgrade, and the id of that. */
  readonly saved: Extract<PointPart, { readonly kind: 'database' }>;
  readonly point: string;
}

/** `gone`: the application was removed, or the upgrade undone. */
export type Protection = 'whole' | 'lacking' | 'gone';

/** One database in an upgrade, while its application is stopped. Each method can be repeated. */
export class UpgradedDatabase {
  readonly #parts: UpdateParts;
  readonly #target: UpgradeTarget;
  readonly #context: Run;

  constructor(parts: UpdateParts, target: UpgradeTarget, context: Run) {
    this.#parts = parts;
    this.#target = target;
    this.#context = context;
  }

  /** Resolves when the verified copy waits beside the old files. */
  prepare(): Promise<void> {
    return this.#upgrade.prepare();
  }

  /** PG-20: resolves when two peers have the new version, if there are two. So no client depends on one machine. */
  async replace(): Promise<void> {
    const { name, major, saved, point } = this.#target;

    for (;;) {
      const { major: present, restore } = await this.#read();
      const isReturning = restore?.workflow === this.#context.id && restore.upgradesTo === undefined;

      if (isReturning) {
        await new StagedPart(this.#parts, { kind: 'database', name, atMs: saved.atMs, point }, this.#context).replace();
        await this.#upgrade.replace();
      } else if (present !== major) await this.#upgrade.replace();
      else if (await this.#whenReplicated()) return;
      else await this.#beginReturn();
    }
  }

  /** Waits for all standbys and a backup, but not for ever. */
  async whenProtected(): Promise<Protection> {
    const { records, signal } = this.#context;

    for (
      const endMs = performance.now() + aftercareMsMax;
      performance.now() < endMs;
      await pause(waitPollMs, undefined, { signal })
    ) {
      const database = await whenAnswered(() => records.get(this.#record), this.#context);
      const app = await whenAnswered(() => records.get(systemRecords.apps.at(this.#context.input.app)), this.#context);
      if (database?.kind !== 'database' || database.major !== this.#target.major || app === undefined) return 'gone';

      const { id, copies, primary, archiver, lineage } = database;
      const reports = await whenAnswered(() => records.list(systemRecords.dataStates), this.#context);
      const stateOn = (peer: string) => reports.get(peer)?.databases[id];

      const standbys = copies.filter((peer) => peer !== primary && reports.has(peer)).map(stateOn);
      const doFollow = standbys.every((state) => state?.role === 'standby' && state.lineage === lineage);
      const { hasBase, local, backup, repository } = stateOn(archiver) ?? {};
      const isSaved = (backup ?? repository) === undefined ? local?.current?.lineage === lineage : hasBase;
      if (doFollow && isSaved) return 'whole';
    }

    return 'lacking';
  }

  get #upgrade(): StagedPart {
    const { name, major } = this.#target;

    return new StagedPart(this.#parts, { kind: 'database', name, upgradesTo: major }, this.#context);
  }

  /** Returns false if the only peer with the new files stays absent. */
  async #whenReplicated(): Promise<boolean> {
    const { signal } = this.#context;
    const endMs = performance.now() + firstStandbyMsMax;

    for (let seenMs = performance.now(); ; await pause(waitPollMs / 2, undefined, { signal })) {
      const database = await this.#read();
      if (hasNamedStandby(database)) return true;

      const { peers } = await this.#parts.status();
      const present = database.copies.filter((peer) =>
        peers.some(({ name, status }) => name === peer && status === 'alive'),
      );

      if (present.includes(database.primary)) {
        if (present.length === 1 || performance.now() > endMs) return true;
        seenMs = performance.now();
      } else if (database.copies.length > 1 && performance.now() - seenMs > onlyCopyAbsentMsMax) return false;
    }
  }

  /** Nothing has written since the point, so its restore loses nothing. */
  async #beginReturn(): Promise<void> {
    const { name, saved, point } = this.#target;
    const { id: workflow, by, say } = this.#context;
    await say(`The only peer with the upgraded ${name} is absent. Restoring its old data, and upgrading again.`);

    await this.#disown();
    await whenAnswered(
      () => this.#parts.data.restore(name, { atMs: saved.atMs, point }, { by, workflow }),
      this.#context,
    );
  }

  /** The last restore has ended. Without this, the next one would count as its repetition. */
  async #disown(): Promise<void> {
    const write = () =>
      this.#context.records.transact(async (tx) => {
        const database = (await tx.get(this.#record)) as Database;
        tx.put(this.#record, { ...database, restore: { ...database.restore!, workflow: undefined } });
      });

    await whenAnswered(write, this.#context);
  }

  async #read(): Promise<Database> {
    const database = await whenAnswered(() => this.#context.records.get(this.#record), this.#context);
    if (database?.kind !== 'database') throw new Error(`${this.#target.name} was deleted meanwhile`);

    return database;
  }

  get #record() {
    return systemRecords.data.at(idOfSet('database', this.#target.name));
  }
}
