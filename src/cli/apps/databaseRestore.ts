import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { partsOfDataName, preparationOf } from '../../apps/hosting/index.ts';
import { attempt, shellWord } from '../../foundation/base/index.ts';
import {
  type AppReport,
  type DataReport,
  progressOfRestore,
  type RepositoryReport,
  replacedRestoreText,
  restoreIn,
} from '../../management/httpApi/index.ts';
import { openCode } from '../connection/changeRequest.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { openRepository } from '../connection/openRepository.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { Exit } from '../core/exit.ts';
import { setInterruptNote } from '../core/interruptNote.ts';
import { deployPollMs, newDatabaseMsMax } from '../core/limits.ts';
import { type WithoutPointFlag, withoutPointQuery } from '../core/withoutPoint.ts';
import { change, reportOf } from './appData.ts';
import { sinceMsOf } from './appLogs.ts';
import { checkCanDisable, printDisabled, sparesOthers } from './disabledAccess.ts';
import { goesOnText, restorePatience } from './operationFollower.ts';
import { parseServiceName } from './serviceName.ts';

export interface DatabaseRestoreFlags extends PeerFlags, WithoutPointFlag {
  /** Missing: the end of the backup. */
  readonly at?: string | undefined;
  readonly snapshot?: string | undefined;
  readonly takeOver?: boolean | undefined;
  /** The database, or the directory on this machine, that gets the data instead. */
  readonly as?: string | undefined;
  readonly to?: string | undefined;
}

type ServiceReport = AppReport['services'][number];

/** Restores a database, and waits until it serves. `name`: `APP.SERVICE`. */
export async function restoreDatabase(name: string, flags: DatabaseRestoreFlags): Promise<void> {
  const { at, snapshot, as = name, to } = flags;
  parseServiceName(name);
  parseServiceName(as);
  if (flags.as !== undefined && to !== undefined) throw new Exit(2, 'Use either --as or --to.');
  if (flags.as === name) throw new Exit(2, `--as needs another database. To replace ${name}, leave it out.`);
  if (snapshot === '' || to === '') throw new Exit(2, `The option ${to === '' ? '--to' : '--snapshot'} is empty.`);
  if ((at ?? snapshot ?? flags.as ?? to) === undefined)
    throw new Exit(2, 'Name the time with --at, such as --at 2026-12-22T13:00Z or --at 10m.');

  const atMs = at === undefined ? undefined : sinceMsOf(at, Date.now(), '--at');
  return to === undefined ? replaceDatabase(as, name, atMs, flags) : writeDirectory(resolve(to), name, atMs, flags);
}

const noUndoWarning =
  'Warning: the backups may lack the last commits of the replaced database, so this restore has no exact undo. Its files stay for a day in the folders of its peers, with "replaced" in their path.';

async function replaceDatabase(
  name: string,
  from: string,
  atMs: number | undefined,
  flags: DatabaseRestoreFlags,
): Promise<void> {
  const { app, service } = partsOfDataName(name);
  const { snapshot } = flags;

  const reader = new PatientReader(flags);
  const report = await whenCreated(name, reader);
  if (report === undefined) throw new Exit(2, noDatabaseText(name, await findService(name, reader)));

  // A peer of an earlier version would ignore the new parameters, and restore another backup.
  if ((snapshot !== undefined || from !== name) && report.backupOwners === undefined)
    throw new Exit(1, '--snapshot and --as need version 0.5.0 on all peers. Upgrade them first.');
  if (report.hasImage && from !== name) await checkCanDisable('--as', flags);

  const at = atMs === undefined ? undefined : new Date(atMs).toISOString();
  const source = { ...(snapshot && { snapshot }), ...(from !== name && { from }) };
  const query = new URLSearchParams({ at: at ?? 'end', ...source, ...withoutPointQuery(flags) });
  if (sparesOthers(flags)) query.set('spare-others', '');

  const { restore: id } = await change(app, service, `/restore?${query}`, flags, {
    mayWait: restorePatience(app, flags),
  });
  setInterruptNote(goesOnText('The restore', id ?? name));

  const subject = from === name ? name : `${from} as ${name}`;
  const advice = 'Existing data, if any, stays in use until the restored copy is ready.';
  console.log(`Restoring ${subject} to ${at ?? 'the end of its backup'}. ${advice}`);

  const follower = new PatientReader(flags, 'The restore');
  const restored = await whenRestored(name, id, follower);
  const { major } = restored;
  const restore = restoreIn(restored, id);
  const end = restore?.endMs === undefined ? '' : `, with the commits up to ${new Date(restore.endMs).toISOString()}`;
  console.log(`${name} is restored${end}.`);
  printDisabled(name, restore?.disabled, flags);
  if (major !== report.major) console.log(`It now runs PostgreSQL ${major}, the version of its backup.`);
  if (restore?.undoMs !== undefined)
    console.log(
      `To undo this restore: selfman backups restore --database ${name} --at ${new Date(restore.undoMs).toISOString()}`,
    );
  else if (id !== undefined) console.error(noUndoWarning);

  const apps = atMs === undefined || from !== name ? [] : await follower.read<readonly AppReport[]>('/apps');
  for (const own of apps.filter((one) => one.name === app && hasMigratedAfter(one, atMs!)))
    console.error(
      `Warning: v${own.release} ran its release command after that time, so the database lacks its changes. Run selfman rollback ${app}, or deploy again.`,
    );
}

function hasMigratedAfter({ release, runs }: AppReport, atMs: number): boolean {
  return runs.some((run) => run.id === preparationOf(release) && run.state === 'done' && run.atMs > atMs);
}

function noDatabaseText(name: string, found: ServiceReport | undefined): string {
  const { app, service } = partsOfDataName(name);
  if (found === undefined)
    return `There is no database or folder ${name}. selfman apps data lists them. For a new one, first deploy ${app} with the service ${service}: { store: postgres }`;

  return found.kind === 'store'
    ? `${name} is a Redis store, not a PostgreSQL database. Use --store instead of --database.`
    : `${name} is not a managed PostgreSQL database. To restore its volumes, use --folder instead of --database.`;
}

async function findService(name: string, reader: PatientReader): Promise<ServiceReport | undefined> {
  const { app, service } = partsOfDataName(name);
  const apps = await reader.read<readonly AppReport[]>('/apps');

  return apps.find((one) => one.name === app)?.services.find((one) => one.name === service);
}

/** Waits for the database of an application that was just deployed or recovered. Undefined if there is none. */
async function whenCreated(name: string, reader: PatientReader): Promise<DataReport | undefined> {
  for (const endMs = performance.now() + newDatabaseMsMax; performance.now() < endMs; await pause(deployPollMs)) {
    const report = await findReport(name, reader);
    if (report !== undefined && !report.isNew) return report;

    if ((await findService(name, reader))?.engine === undefined) return report;
  }
  throw new Exit(
    1,
    `Nothing was restored: ${name} does not start. Check that the peers have PostgreSQL and 1 GB of free disk space, and see selfman apps data.`,
  );
}

async function whenRestored(name: string, id: string | undefined, reader: PatientReader): Promise<DataReport> {
  const { app, service } = partsOfDataName(name);
  for (; ; await pause(deployPollMs)) {
    const report = await reportOf(app, service, 'database', reader);
    const progress = progressOfRestore(report, id);
    if (!progress.ok) throw new Exit(progress.error === replacedRestoreText ? openCode : 1, progress.error);
    if (progress.value === 'done') return report;
  }
}

async function findReport(name: string, reader: PatientReader): Promise<DataReport | undefined> {
  const all = await reader.read<readonly DataReport[]>('/app-data');
  return all.find(({ kind, app, service }) => kind === 'database' && `${app}.${service}` === name);
}

async function writeDirectory(
  directory: string,
  name: string,
  atMs: number | undefined,
  flags: DatabaseRestoreFlags,
): Promise<void> {
  if (existsSync(directory) && attempt(() => readdirSync(directory).length) !== 0)
    throw new Exit(1, `Nothing was restored: ${directory} is no empty directory. Name a new one.`);

  const repository = await openRepository(flags);
  const { backupOwners: ids = [], owner } = (await findReport(name, new PatientReader(flags))) ?? {};
  const source = { name, owners: ids.slice(0, 1), ancestors: ids.slice(1), snapshot: flags.snapshot };
  const backups = await new PatientReader(flags).read<RepositoryReport | null>('/backups');
  const saved = backups?.parts.find((part) => part.kind === 'database' && part.name === name);
  const savedMs = saved?.unchangedMs ?? saved?.savedMs;
  const { writeLocalCopy } = await import('../../apps/runner/index.ts');

  try {
    mkdirSync(dirname(directory), { recursive: true });
    const copy = await writeLocalCopy(repository, source, atMs ?? 'end', directory, savedMs);

    const path = shellWord(directory);
    console.log(`${directory} has ${name} as of ${new Date(copy.atMs).toISOString()}.`);
    if (copy.hasImage)
      console.log(
        'Its application could write any file in it. Use a container of its image, and name its libraries in shared_preload_libraries. Its postgresql.conf turns subscriptions and the jobs of pg_cron off.',
      );
    console.log(`Open it with PostgreSQL ${copy.major}, as its owner, which must not be root:`);
    console.log(`  pg_ctl -D ${path} -l ${path}/log start`);
    console.log(`  until pg_isready -q -h ${path}; do sleep 1; done`);
    console.log(`  psql -h ${path} -U ${owner ? `${owner.role} ${owner.database}` : copy.role}`);
  } catch (error) {
    throw new Exit(1, `Nothing was restored: ${(error as Error).message}.`);
  }
}
