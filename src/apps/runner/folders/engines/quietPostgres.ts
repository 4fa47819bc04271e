import { appendFile, chown, lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { DisabledAccess } from '../../../../management/httpApi/index.ts';
import { belongsToContainers } from '../../machine/index.ts';
import { findEngines } from './engineSearch.ts';

/** PostgreSQL reads this file last, and takes the last value of each setting. `alter system` changes it. */
const settingsName = 'postgresql.auto.conf';

/** Subscriptions and the jobs of all extensions run in background workers. */
const withoutWorkers = ['max_worker_processes = 0'];

const withoutKnownWorkers = [
  'max_logical_replication_workers = 0',
  'cron.launch_active_jobs = off',
  'timescaledb.max_background_workers = 0',
  'pg_net.batch_size = 0',
];

const withoutPrimary = ["primary_conninfo = ''", "primary_slot_name = ''"];

export const nothingDisabled: DisabledAccess = { subscriptions: 0, cronJobs: 0, userMappings: 0 };

/**
 * Stops each PostgreSQL in the copy of a folder from acting for its original. No program may use the files meanwhile.
 * Returns undefined if the folder has none.
 */
export async function quietPostgres(files: string): Promise<DisabledAccess | undefined> {
  const engines = await findEngines(files, belongsToContainers(files), []);
  const directories = engines.filter(({ engine }) => engine === 'PostgreSQL');
  if (directories.length === 0) return undefined;

  for (const { path } of directories) await addSettings(join(files, path), path);

  return { ...nothingDisabled, dataDirectories: directories.length };
}

/** The application has made these files, so a link, a pipe or a device in place of the settings is refused. */
async function addSettings(directory: string, shownPath: string): Promise<void> {
  const path = join(directory, settingsName);
  const present = await lstat(path).catch(() => undefined);
  if (present !== undefined && !present.isFile())
    throw new Error(`${join(shownPath, settingsName)} is no plain file, so the copy could act for its original`);

  await appendFile(path, `\n${settingsFor(await readdir(directory)).join('\n')}\n`, { mode: 0o600 });

  const { uid, gid } = await lstat(directory);
  if (present === undefined) await chown(path, uid, gid);
}

/** A standby does not start with fewer workers than its primary, and pgvecto.rs serves its indexes from one. */
function settingsFor(names: readonly string[]): readonly string[] {
  const isStandby = names.includes('standby.signal') || names.includes('recovery.signal');
  const needsWorkers = isStandby || names.includes('pg_vectors');

  return [
    ...(needsWorkers ? withoutKnownWorkers : withoutWorkers),
    ...(isStandby ? withoutPrimary : []),
    'archive_mode = off',
  ];
}
