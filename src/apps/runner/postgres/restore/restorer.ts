import { join } from 'node:path';
import { assert } from '../../../../foundation/base/index.ts';
import { publish } from '../../../../foundation/disk/index.ts';
import {
  type DatabaseOrder,
  type DatabaseState,
  type Restore,
  type RestoreOutcome,
  restoresCopy,
  sourceOfRestore,
} from '../../../hosting/index.ts';
import { StoreFolder } from '../../data/index.ts';
import { readNote, writeNote } from '../chains/backupChains.ts';
import { renameOwner } from '../databaseOwner.ts';
import { hasDirectory, Promotion } from '../dataDirectories.ts';
import { ImageHome } from '../image/imageHome.ts';
import { removeOutsideAccess } from '../image/outsideAccess.ts';
import { keepOwnPasswords } from '../image/ownPasswords.ts';
import { applyLogin, applyPassword } from '../image/restoredLogin.ts';
import { takeSystemSettings } from '../image/systemSettings.ts';
import { restoreAttemptsMax } from '../limits.ts';
import { searchLocalBackups } from '../local/localSearch.ts';
import type { DatabaseParts } from '../postgresHome.ts';
import type { PostgresServer } from '../postgresServer.ts';
import { withScratchFolder } from '../scratchFolder.ts';
import { copyIntoMajor } from '../upgrade/majorCopy.ts';
import { SourceError } from '../upgrade/sourceCluster.ts';
import { chooseBackups, chooseBackupsOfPoint, type Target, timeText } from './backupChoice.ts';
import { searchBackups } from './backupSearch.ts';
import type { BackupSource } from './backupSources.ts';
import { GapError, recoverBackup } from './recovery.ts';

/** The file with the outcome of the last restore, for a runner that starts before the record has it. */
const outcomeName = 'restored';

interface RestoreJob {
  readonly parts: DatabaseParts;
  readonly order: DatabaseOrder;
  readonly restore: Restore;
  readonly target: Target;
  readonly folder: StoreFolder;
  readonly signal: AbortSignal;
}

type Changes = Pick<RestoreOutcome, 'disabled'>;

/** Restores a backup into a new lineage, beside the running copy. */
export class Restorer {
  readonly #parts: DatabaseParts;
  #work = new AbortController();
  #lineage: string | undefined;
  #ended: Promise<void> = Promise.resolve();
  outcome: DatabaseState['restored'];

  constructor(parts: DatabaseParts) {
    this.#parts = parts;
  }

  /** `order`: undefined unless the restore in its record is for this peer. */
  follow(order: DatabaseOrder | undefined): void {
    const restore = order?.record.restore?.outcome === undefined ? order?.record.restore : undefined;
    if (restore?.lineage === this.#lineage) return;

    this.#work.abort();
    this.#work = new AbortController();
    this.#lineage = restore?.lineage;
    this.outcome = undefined;
    if (order === undefined || restore === undefined) return;

    const parts = this.#parts;
    const { signal } = this.#work;
    const folder = new StoreFolder(parts.context.stores, order.record);
    const job: RestoreJob = { parts, order, restore, folder, signal, target: restore.isToEnd ? 'end' : restore.atMs };

    this.#ended = this.#ended.then(async () => {
      const outcome = await restoreLineage(job).catch(({ message }: Error) => ({ problem: message }));
      if (!signal.aborted) this.outcome = { ...outcome, lineage: restore.lineage };
      parts.context.changed();
    });
  }

  stop(): Promise<void> {
    this.#work.abort();
    return this.#ended;
  }
}

async function restoreLineage(job: RestoreJob): Promise<RestoreOutcome> {
  const { parts, order, restore, folder, signal } = job;
  await parts.context.machine.isAlone;
  if (hasDirectory(folder.own, restore.lineage))
    return { problem: '', ...JSON.parse((await readNote(join(folder.base, outcomeName))) ?? '{}') };
  if (restore.upgradesTo !== undefined) return upgradeLineage(job, restore.upgradesTo);

  const { local } = sourceOfRestore(order.record);
  if (local === undefined) return restoreFromBackups(job);

  return restoreFromLocal(job).catch((error: Error) => {
    signal.throwIfAborted();
    if (local === 'only') throw error;

    return restoreFromBackups(job);
  });
}

async function restoreFromLocal(job: RestoreJob): Promise<RestoreOutcome> {
  const { parts, order, restore, signal } = job;
  const backups = await searchLocalBackups(parts.context.stores, sourceOfRestore(order.record), restore, signal);

  return restoreFromAny(backups, job);
}

async function restoreFromBackups(job: RestoreJob): Promise<RestoreOutcome> {
  const { parts, order, restore, target, signal } = job;
  const source = sourceOfRestore(order.record);
  const found = await searchBackups(parts.places, source, target, signal);
  const chosen =
    restore.point === undefined
      ? chooseBackups(found, source, target)
      : chooseBackupsOfPoint(found, source, restore.atMs);

  return restoreFromAny(chosen, job).catch((failure: Error) => {
    if (!(failure instanceof GapError)) throw failure;

    const later = found.backups.filter(({ owner, fromMs }) => owner === chosen[0]!.owner && fromMs > restore.atMs);
    const next = later.length === 0 ? '' : ` or ${timeText(Math.min(...later.map(({ fromMs }) => fromMs)))}`;
    throw new Error(`${failure.message}${next}${found.problem === undefined ? '' : `. Also, ${found.problem}`}`);
  });
}

/** If a backup fails, another one with the same time is tried. The error is that of the first. */
async function restoreFromAny(backups: readonly BackupSource[], job: RestoreJob): Promise<RestoreOutcome> {
  const { parts, order, signal } = job;
  let failure: Error | undefined;

  for (const backup of backups.slice(0, restoreAttemptsMax)) {
    try {
      return await restoreFrom(backup, job);
    } catch (error) {
      signal.throwIfAborted();
      parts.context.log(
        order.record.name,
        Buffer.from(`The restore from ${backup.id} failed: ${(error as Error).message}\n`),
      );
      failure ??= error as Error;
    }
  }

  throw failure;
}

/** A failover breaks the copy off, and the next attempt finds the same commits on the new primary. */
async function upgradeLineage(job: RestoreJob, major: number): Promise<RestoreOutcome> {
  const { parts, order, restore, folder, signal } = job;
  const outcome = { problem: '', major };

  const attempt = async (scratch: StoreFolder): Promise<void> => {
    const directory = await copyIntoMajor({ parts, order, major, scratch, signal });

    await writeNote(join(folder.base, outcomeName), JSON.stringify(outcome));
    await new Promotion(folder.base).noteNew(restore.lineage);
    await publish(directory, join(folder.own, restore.lineage));
  };

  for (let attempts = 1; ; attempts++) {
    try {
      await withScratchFolder(parts.context, attempt, order.record.name);
      return outcome;
    } catch (error) {
      if (!(error instanceof SourceError) || attempts === restoreAttemptsMax || signal.aborted) throw error;
    }
  }
}

function restoreFrom(backup: BackupSource, job: RestoreJob): Promise<RestoreOutcome> {
  const { parts, order, restore, folder, signal } = job;
  const { owners, ancestors, snapshot } = sourceOfRestore(order.record);
  const isPermitted = snapshot !== undefined || [...owners, ...ancestors].includes(backup.owner);
  assert(isPermitted, 'PG-7: the backup of another database is restored only by its id');

  return withScratchFolder(parts.context, async (scratch) => {
    let changes: Changes = {};
    const { home, directory, ...result } = await recoverBackup(
      { ...job, backup, scratch, point: restore.point },
      async (server) => {
        changes = await adopt(server, backup, job);
      },
    );
    signal.throwIfAborted();

    const outcome = { ...result, ...changes, problem: '', owner: backup.owner };
    await folder.prepare(home.uid);
    await writeNote(join(folder.base, outcomeName), JSON.stringify(outcome));
    await publish(directory, join(folder.own, restore.lineage));
    return outcome;
  });
}

/** Fits a restored backup to the service whose database it replaces. Its server cannot reach the network yet. */
async function adopt(
  server: PostgresServer,
  backup: BackupSource,
  { order: { record }, restore, parts, signal }: RestoreJob,
): Promise<Changes> {
  const { home } = server;

  // Without an image the application has no superuser, so it can have no subscription, job or foreign server.
  if (!(home instanceof ImageHome)) {
    await renameOwner(server, record);
    return {};
  }

  if ((await takeSystemSettings(server)) === undefined) throw new Error('its settings cannot be read');
  if (restore.hasNewPasswords) await keepOwnPasswords(server, parts.gate);

  const changes = restoresCopy(record, backup.owner) ? { disabled: await removeOutsideAccess(server) } : {};

  if (sourceOfRestore(record).name !== record.name) await applyLogin(server, home.image, signal);
  else await applyPassword(server, home.image, signal);
  return changes;
}
