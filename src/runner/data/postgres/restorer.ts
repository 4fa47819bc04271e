import { copyFile, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { extract } from 'tar';
import type { DatabaseOrder, DatabaseState, DataOrder, Restore, RestoreOutcome } from '../../../hosting/index.ts';
import { remove } from '../../instance/removal.ts';
import { handOver, privateDirectoryMode } from '../../isolation/permissions.ts';
import { diskReserveBytes, serverPollMs } from '../../limits.ts';
import { renameDurably, spaceOf } from '../storeFolder.ts';
import {
  type BaseBackup,
  baseBackupsIn,
  chainsIn,
  firstSegmentName,
  logFolderName,
  namesIn,
  segmentPattern,
} from './backupChains.ts';
import { hasDirectory } from './dataDirectories.ts';
import { type DatabaseParts, PostgresHome } from './postgresHome.ts';
import { PostgresServer } from './postgresServer.ts';
import type { Settings } from './settings.ts';

/** The socket of the server that replays a backup, beside that of the running copy. */
const restorePort = 5433;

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
  follow(order: DatabaseOrder | undefined, backup: DataOrder['backup']): void {
    const restore = order?.record.restore?.outcome === undefined ? order?.record.restore : undefined;
    if (restore?.lineage === this.#lineage || (restore !== undefined && backup === undefined)) return;

    this.#work.abort();
    this.#work = new AbortController();
    this.#lineage = restore?.lineage;
    this.outcome = undefined;
    if (restore === undefined) return;

    const { signal } = this.#work;
    this.#ended = this.#ended.then(async () => {
      const outcome = await this.#restore(order!, restore, backup!.folder, signal).catch(({ message }: Error) => ({
        problem: message,
      }));
      if (!signal.aborted) this.outcome = { ...outcome, lineage: restore.lineage };
      this.#parts.context.changed();
    });
  }

  stop(): Promise<void> {
    this.#work.abort();
    return this.#ended;
  }

  async #restore(order: DatabaseOrder, restore: Restore, folder: string, signal: AbortSignal): Promise<RestoreOutcome> {
    await this.#parts.context.machine.isAlone;
    const home = await PostgresHome.of(this.#parts, order);
    if (hasDirectory(home.folder.own, restore.lineage)) return { problem: '' };

    const base = await baseFor(join(folder, home.name), restore.atMs);
    await home.folder.prepare(home.uid);
    if (spaceOf(home.folder.base).free < order.bytes + 2 * diskReserveBytes)
      throw new Error('the disk has no room for a second copy');

    // The database's user cannot change the files here while the peer writes them.
    const unpacked = join(home.folder.base, 'unpacked');
    const draft = home.pathOf('restoring');
    await Promise.all([remove(unpacked), remove(draft)]);
    try {
      await unpackBackup(base, unpacked);
      if (home.uid !== undefined) await handOver(unpacked, home.uid);
      await renameDurably(unpacked, draft);

      const outcome = await replay(home, draft, restore.atMs, base, signal);
      if (outcome.problem !== '') return outcome;

      await renameDurably(draft, home.pathOf(restore.lineage));
      return outcome;
    } finally {
      await Promise.all([remove(unpacked), remove(draft)]);
    }
  }
}

async function baseFor(folder: string, atMs: number): Promise<BaseBackup> {
  const all = await baseBackupsIn(folder);
  const base = all.find((one) => one.atMs <= atMs);
  if (base !== undefined) return base;

  const first = all.at(-1);
  throw new Error(
    first ? `its backups begin at ${new Date(first.atMs).toISOString()}` : `there is no backup in ${folder}`,
  );
}

async function unpackBackup({ chain, path }: BaseBackup, directory: string): Promise<void> {
  const log = join(directory, 'pg_wal');
  await mkdir(log, { recursive: true, mode: privateDirectoryMode });

  const options = { strict: true, preserveOwner: false };
  await extract({ ...options, file: join(path, 'base.tar'), cwd: directory });
  await extract({ ...options, file: join(path, 'pg_wal.tar'), cwd: log });

  const first = await readFile(join(path, firstSegmentName), 'utf8');
  const own = await namesIn(log);
  for (const name of await namesIn(join(chain, logFolderName))) {
    if (name.endsWith('.history')) await copyFile(join(chain, logFolderName, name), join(log, name));
    const segment = name.slice(0, 24);
    // A base backup ends with a complete segment.
    if (!segmentPattern.test(name) || segment < first || (name !== segment && own.includes(segment))) continue;
    if (spaceOf(log).free < 2 * diskReserveBytes) throw new Error('the disk has no room for the log of the backup');

    const copy = (from: string): Promise<void> => copyFile(join(chain, logFolderName, from), join(log, segment));
    // The archiver may have completed the segment meanwhile.
    await copy(name).catch(() => copy(segment));
  }

  // A backup from a standby has this file, with which the server would wait for more log forever.
  await rm(join(directory, 'standby.signal'), { force: true });
  await writeFile(join(directory, 'recovery.signal'), '');
}

/** Replays the log up to the target, or to its end if that comes first. */
async function replay(
  home: PostgresHome,
  directory: string,
  atMs: number,
  base: BaseBackup,
  signal: AbortSignal,
): Promise<RestoreOutcome> {
  const common = { restore_command: 'false', recovery_target_timeline: 'latest' };
  const target = { recovery_target_time: new Date(atMs).toISOString().replace('T', ' ').replace('Z', '+00') };
  const first = await recover(home, directory, { ...common, ...target, recovery_target_action: 'promote' }, signal);
  if (!first.hasEndedEarly) return { problem: first.problem };

  // The times of PostgreSQL are more exact.
  const endMs = Math.max((first.lastCommitMs ?? 0) + 1, base.atMs);
  const [newest] = await chainsIn(dirname(base.chain));
  if (newest !== base.chain && atMs > endMs) return { problem: await gapText(base, endMs) };
  return { problem: (await recover(home, directory, common, signal)).problem, endMs };
}

/** Commits between the end of one chain and the first base backup of the next one are in no backup. */
async function gapText({ chain }: BaseBackup, endMs: number): Promise<string> {
  const next = (await baseBackupsIn(dirname(chain))).findLast(({ atMs }) => atMs > endMs);
  const times = [endMs, ...(next ? [next.atMs] : [])].map((ms) => new Date(ms).toISOString());
  return `its backups may lack commits before that time. The nearest that they have is ${times.join(' or ')}`;
}

async function recover(home: PostgresHome, directory: string, settings: Settings, signal: AbortSignal) {
  const server = new PostgresServer(home, directory, restorePort);
  const seen = { hasEndedEarly: false, lastCommitMs: undefined as number | undefined };
  await server.start(settings, (text) => {
    seen.hasEndedEarly ||= text.includes('recovery ended before configured recovery target');
    const time = /last completed transaction was at log time ([\d-]+) ([\d:.]+)\+00/.exec(text);
    if (time !== null) seen.lastCommitMs = Date.parse(`${time[1]}T${time[2]}Z`);
  });
  try {
    while (server.ending === undefined) {
      const rows = await server.query<{ isDone: boolean }>('select not pg_is_in_recovery() as "isDone"');
      if (rows?.[0]?.isDone) return { ...seen, problem: '' };
      await pause(serverPollMs, undefined, { signal });
    }
    return { ...seen, problem: `PostgreSQL ended with ${server.ending}` };
  } finally {
    await server.stop();
  }
}
