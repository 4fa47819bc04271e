import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { publish } from '../../../../foundation/disk/index.ts';
import type { Repository } from '../../../../management/backup/repository/index.ts';
import type { RestoreSource } from '../../../hosting/index.ts';
import { connectionsMax } from '../limits.ts';
import { roleOf, superuser, textOfSettings } from '../settings.ts';
import { chooseBackups, type Target, timeText } from './backupChoice.ts';
import { pairsFor } from './backupSearch.ts';
import { rangeOf, unpackSnapshots } from './backupSources.ts';
import { recoverySettings, settingsUpToMark } from './recovery.ts';

/** The subscriptions and the workers of extensions in a copy would act for its original. */
const idleSettings = { max_logical_replication_workers: 0, max_worker_processes: 0 } as const;

/** A data directory that replays its log up to `atMs` at its first start. `role` also names its database. */
export interface LocalCopy {
  readonly major: number;
  readonly hasImage: boolean;
  readonly atMs: number;
  readonly role: string;
}

/**
 * Writes a database from the repository to a missing or empty directory, wholly or not at all. It needs no PostgreSQL.
 * `savedMs`: its archiver has reported before this call that the repository has all commits up to that time.
 */
export async function writeLocalCopy(
  repository: Repository,
  source: RestoreSource,
  target: Target,
  directory: string,
  savedMs = 0,
): Promise<LocalCopy> {
  const { snapshots, damage } = await repository.list();
  const backups = pairsFor(snapshots, source).map((pair) => ({ ...rangeOf(pair), pair }));
  const { pair, toMs } = chooseBackups({ backups, problem: damage }, source, target)[0]!;

  // An idle database has no snapshot for the time since its last change.
  const isNewest = pair.at(-1) === snapshots.find(({ kind, data }) => kind === 'database' && data === source.owners[0]);
  const isToEnd = target === 'end' || (isNewest && damage === undefined && toMs < target && target <= savedMs);
  const atMs = isToEnd ? toMs : target;
  if (atMs > toMs)
    throw new Error(damage ?? `the repository lacks that time. The nearest before it is ${timeText(toMs)}`);

  const scratch = await mkdtemp(`${directory}.restoring-`);
  try {
    const draft = join(scratch, 'data');
    const { major, hasImage, timeline } = await unpackSnapshots(repository, pair, draft, new AbortController().signal);

    // It has no passwords, so it listens only in its private directory, and only after the replay.
    const access = { listen_addresses: '', unix_socket_directories: '.', hot_standby: 'off' };
    const xid = isToEnd ? pair.at(-1)?.markXid : undefined;
    const recovery = xid === undefined ? recoverySettings(timeline, atMs) : settingsUpToMark(timeline, xid);
    const settings = { ...access, ...idleSettings, max_connections: connectionsMax, ...recovery };
    await writeFile(join(draft, 'postgresql.conf'), textOfSettings(settings));

    await publish(draft, directory);
    return { major, atMs, hasImage, role: hasImage ? superuser : roleOf(source.name) };
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}
