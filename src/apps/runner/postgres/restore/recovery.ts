import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Database, DatabaseOrder } from '../../../hosting/index.ts';
import { type StoreFolder, serverPollMs } from '../../data/index.ts';
import { errorTailBytesMax } from '../../machine/index.ts';
import { checkRoom, manifestName, type Unpacked } from '../chains/unpacking.ts';
import { openHome } from '../openHome.ts';
import type { DatabaseParts, PostgresHome } from '../postgresHome.ts';
import { PostgresServer } from '../postgresServer.ts';
import { markNameOf, type Settings } from '../settings.ts';
import { type Target, timeText } from './backupChoice.ts';
import type { BackupSource } from './backupSources.ts';

/** A hot standby would need as many connections as the primary ever had. The messages have their times in `timezone`. */
const replaySettings = { autovacuum: 'off', hot_standby: 'off', timezone: 'UTC' } as const;

/** An application may have allowed these by `ALTER SYSTEM`, whose settings return only after the replay. */
const superuserSettings = { max_prepared_transactions: 1_000 } as const;

/** A test restore is thrown away, and must not take the memory of the live database a second time. */
const trialSettings = { fsync: 'off', shared_buffers: '16MB', maintenance_work_mem: '16MB' } as const;

export interface RecoveryRequest {
  readonly parts: DatabaseParts;
  readonly order: DatabaseOrder;
  readonly backup: BackupSource;
  readonly target: Target;
  /** The id of a restore point. Its place in the log is the target, whose time only selects the backup. */
  readonly point?: string | undefined;
  readonly scratch: StoreFolder;
  /** Only for a copy that is thrown away. */
  readonly isTrial?: true;
  readonly signal: AbortSignal;
}

/** A data directory in the scratch folder that has reached its target. */
export interface Recovered {
  readonly home: PostgresHome;
  readonly directory: string;
  readonly major: number;
  /** The time of the last commit, if the whole log was replayed. */
  readonly endMs?: number;
}

/** The log ends before the target, and no mark says that it should go further. */
export class GapError extends Error {}

type Use = (server: PostgresServer, recovered: Recovered) => Promise<void>;

/** Returns the settings with which a server replays the log in its own directory, and then accepts writes. */
export function recoverySettings(timeline: number, target: Target): Settings {
  const common = { restore_command: 'false', recovery_target_timeline: timeline };
  if (target === 'end') return common;

  const time = timeText(target).replace('T', ' ').replace('Z', '+00');
  return { ...common, recovery_target_time: time, recovery_target_action: 'promote' };
}

/** Like `recoverySettings`, up to the commit of a mark. It passes commits to which a wrong clock gave a later time. */
export function settingsUpToMark(timeline: number, xid: number): Settings {
  return {
    ...recoverySettings(timeline, 'end'),
    recovery_target_xid: xid % 2 ** 32,
    recovery_target_action: 'promote',
  };
}

function settingsUpToPoint(timeline: number, point: string): Settings {
  return {
    ...recoverySettings(timeline, 'end'),
    recovery_target_name: markNameOf(point),
    recovery_target_action: 'promote',
  };
}

/**
 * Restores a backup with the version of PostgreSQL that wrote it, calls `use` with its server, and shuts that down.
 * PG-8: it throws unless the files match their manifest and the log reaches the target.
 */
export async function recoverBackup(request: RecoveryRequest, use: Use): Promise<Recovered> {
  const { backup, target, point } = request;
  const { timeline, ...place } = await prepareDirectory(request);

  const settings = point === undefined ? recoverySettings(timeline, target) : settingsUpToPoint(timeline, point);
  let replay = await replayLog(request, place, settings);
  try {
    const isAtTarget = target !== 'end' && replay.server.ending === undefined;
    if (point !== undefined && !isAtTarget) throw new Error('the log in its backups does not reach that restore point');

    // The times of PostgreSQL are more exact.
    const endMs = Math.max((replay.lastCommitMs ?? 0) + 1, backup.fromMs);
    if (!isAtTarget) checkEnd(request, endMs);

    // The target is the last commit itself, which PostgreSQL does not count as reached.
    if (replay.server.ending !== undefined) replay = await replayLog(request, place, recoverySettings(timeline, 'end'));

    const recovered = isAtTarget ? place : { ...place, endMs };
    await use(replay.server, recovered);

    // A shutdown has a time limit.
    await replay.server.withSession(replay.server.maintenance, (client) => client.query('checkpoint'));
    await replay.server.stop();
    return recovered;
  } finally {
    await replay.server.kill();
  }
}

async function prepareDirectory({ parts, order, backup, scratch, isTrial, signal }: RecoveryRequest) {
  // The database's user cannot change the files here while the peer writes them.
  const unpacked = join(scratch.base, 'unpacked');
  const { major, hasImage, timeline } = await backup.unpack(unpacked, signal);
  await checkPrograms(parts, order.record, { major, hasImage });

  const ofBackup = { ...order, record: { ...order.record, major } };
  const home = await openHome(parts, ofBackup, signal, { folder: scratch, isQuiet: isTrial });
  const directory = home.pathOf('data');
  await rename(unpacked, directory);
  await scratch.prepare(home.uid);

  await home
    .run(['pg_verifybackup', '--no-parse-wal', '--exit-on-error', home.shownPathOf(directory)], { directory }, signal)
    .catch((error: Error) => {
      throw new Error(`its base backup is damaged: ${error.message}`);
    });
  await rm(join(directory, manifestName));

  return { home, directory, major, timeline };
}

/** PG-13: files that the superuser of an application could write never run with the programs of a machine. */
async function checkPrograms(
  { installations }: DatabaseParts,
  record: Database,
  { major, hasImage }: Omit<Unpacked, 'timeline'>,
): Promise<void> {
  if (hasImage !== Boolean(record.hasImage))
    throw new Error(
      hasImage
        ? 'its backup is from a database with an image. Restore it into a service with that image'
        : 'its backup is from a database without an image. Restore it into a new service with x-selfman: { store: host }',
    );
  if (hasImage) return;

  await installations.folderOf(major).catch(() => {
    throw new Error(
      `its backup is from PostgreSQL ${major}. Install postgresql-${major} on the peers, as selfman machine add --postgres ${major} --pgdg does, and try again`,
    );
  });
}

/** Throws unless a log that ends at `endMs` has all commits that the request asks for. */
function checkEnd({ backup: { toMs }, target }: RecoveryRequest, endMs: number): void {
  const neededMs = target === 'end' ? toMs : target;
  if (neededMs !== undefined && neededMs <= endMs) return;

  const end = timeText(endMs);
  if (toMs !== undefined && endMs < toMs)
    throw new Error(
      `the log of its backup is damaged: it should reach ${timeText(toMs)}, and can be restored only up to ${end}`,
    );
  if (target === 'end')
    throw new Error(`its backup does not say where its log ends. For the last commit in it, add --at ${end}`);
  throw new GapError(`its backups may lack commits before that time. The nearest that they have is ${end}`);
}

/** Returns a server that accepts writes, or one that has exited because its log ends before the target. */
async function replayLog(
  { order, isTrial, signal }: RecoveryRequest,
  { home, directory }: Recovered,
  settings: Settings,
) {
  const server = new PostgresServer(home, directory, {
    ...settings,
    ...replaySettings,
    ...(order.record.hasImage && superuserSettings),
    ...(isTrial && trialSettings),
  });
  let output = '';
  let lastCommitMs: number | undefined;
  let hasEndedEarly = false;

  await server.start({}, (text) => {
    output = output.slice(-errorTailBytesMax) + text;
    hasEndedEarly ||= output.includes('recovery ended before configured recovery target');

    const time = /last completed transaction was at log time ([\d-]+) ([\d:.]+)\+00/.exec(output);
    if (time !== null) lastCommitMs = Date.parse(`${time[1]}T${time[2]}Z`);
  });

  try {
    while (server.ending === undefined) {
      const rows = await server.query<{ isDone: boolean }>('select not pg_is_in_recovery() as "isDone"');
      if (rows?.[0]?.isDone) return { server, lastCommitMs };

      checkRoom(home.folder.base, 0);
      await pause(serverPollMs, undefined, { signal });
    }
  } catch (error) {
    await server.kill();
    throw error;
  }

  await server.kill();
  if (!hasEndedEarly) throw new Error(`its backup cannot be replayed: PostgreSQL ended with ${server.ending}`);
  return { server, lastCommitMs };
}
