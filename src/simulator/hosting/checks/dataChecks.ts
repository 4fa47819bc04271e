import type { Database, Folder, Restore, Volume } from '../../../apps/hosting/index.ts';
import { databaseName, previewName, volumeName, wikiDataName } from '../applications.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import { watchRecord } from './recordChanges.ts';

const replacingKinds: readonly string[] = ['app-restore', 'database-upgrade'];

/** Checks how databases and the folder are replaced. */
export class DataChecks {
  readonly #world: HostingWorld;
  /** The restores that have replaced the database of `shop`, each with the lineage that it has ended. */
  readonly #switches: { readonly restore: Restore; readonly ended: string }[] = [];
  /** The ids of the operations of which an operator has learnt that they have changed nothing. */
  readonly #failed = new Set<string>();
  /** The writes in the folder of `wiki` when it became a database, and the lineage of that. */
  #converted: { readonly writes: readonly number[]; readonly lineage: string } | undefined;

  constructor(world: HostingWorld) {
    this.#world = world;

    for (const name of [databaseName, wikiDataName, `${previewName}.db`]) {
      const onChange = (before?: Database, after?: Database): void => this.#onDatabase(name, before, after);
      watchRecord(world, () => world.database(name), onChange);
    }

    watchRecord(world, () => world.folder(wikiDataName), this.#onFolder.bind(this));
    watchRecord(world, () => world.volume(volumeName), this.#onVolume.bind(this));
  }

  onFailed(id: string): void {
    this.#failed.add(id);
  }

  /** A commit may be acknowledged shortly after its lineage has ended, so this is checked last. */
  checkReplaced(): void {
    for (const { restore, ended } of this.#switches) {
      this.#checkMigrations(restore, ended);
      this.#checkUndo(restore, ended);
    }

    this.#checkConversion();
  }

  #checkMigrations({ beganMs }: Restore, ended: string): void {
    const { ledger, log } = this.#world;

    for (const { schema, entry } of ledger.migrations)
      if (ledger.acknowledgementOf(entry)?.lineage === ended && ledger.timeOf(entry) > beganMs!)
        log.violate(`OPS-4: a restore has discarded the migration to schema ${schema}, which ran during it`);
  }

  #checkUndo({ undoMs }: Restore, ended: string): void {
    const { ledger, backupPlaces, clocks, log } = this.#world;
    const last = ledger.lastOf(ended);
    if (undoMs === undefined || last === undefined) return;

    const saved = backupPlaces.map((place) => place.read(databaseName, undoMs));
    const entry = last.log[last.position - 1]!;
    if (saved.some((one) => typeof one !== 'string' && one.includes(entry))) return;

    if (clocks.differ && backupPlaces.some((place) => place.has(ended, entry)))
      log.noteLimit('PG-19: with clocks that differ, the time that undoes a restore selects other commits');
    else log.violate('PG-19: the time that undoes a restore lacks a commit that was acknowledged');
  }

  #checkConversion(): void {
    const { ledger, log } = this.#world;
    if (this.#converted === undefined) return;

    const { writes, lineage } = this.#converted;
    const kept = ledger.lastOf(lineage)?.log;
    if (kept !== undefined && !writes.every((write) => kept.includes(write)))
      log.violate('OPS-1: a converted database lacks a write of its container');
  }

  #onDatabase(name: string, before: Database | undefined, after: Database | undefined): void {
    const { ledger, log } = this.#world;
    const isProduction = !name.startsWith(previewName);
    if (textOf(after) !== textOf(before)) log.note('store', name, textOf(after));

    if (after === undefined && isProduction) log.violate(`OPS-11: ${name} was deleted`);
    if (before === undefined && after?.isConverted) this.#onConverted(after);
    if (before === undefined || after === undefined || after.lineage === before.lineage) return;

    // A new database begins again if its first primary fails.
    if (after.origin === 'new' && ledger.lastOf(before.lineage) === undefined) return;

    const { restore, lineage } = after;
    if (restore?.lineage !== lineage) return log.violate('OPS-1: the database was replaced without a restore');
    const isCopy =
      restore.workflow !== undefined &&
      !this.#world.workflows().some(({ id, kind }) => id === restore.workflow && replacingKinds.includes(kind));
    if (isProduction && isCopy) log.violate(`OPS-11: the copy of data has replaced ${name}`);
    if (name === databaseName) this.#switches.push({ restore, ended: before.lineage });

    if (this.#failed.has(restore.workflow ?? restore.id!))
      log.violate('OPS-2: a restore has replaced the database after its command had failed');
  }

  /** It keeps the list itself, so that later writes of the container count too. */
  #onConverted({ lineage, primary }: Database): void {
    const world = this.#world;
    const machine = world.machines.find(({ name }) => name === primary)!;

    this.#converted = { lineage, writes: machine.folders.get(world.folder(wikiDataName)!.id)!.writes };
  }

  #onVolume(before: Volume | undefined, after: Volume | undefined): void {
    const { log } = this.#world;
    if (textOfVolume(after) !== textOfVolume(before)) log.note('store', volumeName, textOfVolume(after));

    if (before?.isNew === false && after?.lineage !== before.lineage) log.violate('OPS-1: the volume was replaced');
  }

  #onFolder(before: Folder | undefined, after: Folder | undefined): void {
    const { log } = this.#world;
    const { id = '', phase } = after?.restore ?? {};
    if (after === undefined) return log.violate(`OPS-11: the folder ${wikiDataName} was deleted`);
    if (phase === before?.restore?.phase) return;

    log.note('store', 'folder', `the restore is ${phase}`);
    if (phase === 'installing' && this.#failed.has(id))
      log.violate('OPS-2: a restore has replaced the folder after its command had failed');
  }
}

function textOfVolume(volume: Volume | undefined): string {
  const { term, primary, sync, hold, reversal, restore } = volume ?? {};

  return JSON.stringify({ term, primary, sync, hold: hold?.phase, reversal: reversal?.state, restore: restore?.phase });
}

function textOf(database: Database | undefined): string {
  const { lineage, term, primary, sync, restore, hold, sleep } = database ?? {};
  const running = restore?.outcome === undefined ? restore : undefined;
  const restoring = running && `${running.lineage} on ${running.peer}`;

  return JSON.stringify({
    lineage,
    term,
    primary,
    sync,
    restoring,
    closedMs: running?.closedMs,
    hold: hold?.phase,
    sleep: sleep?.phase,
  });
}
