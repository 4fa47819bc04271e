import { spawn } from 'node:child_process';
import { readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { publishFile } from '../../../foundation/disk/index.ts';
import { folderKeepFactorMax, keptCount, newestFirst, type Sequenced } from '../../../management/backup/index.ts';
import { backupPartMs, backupProbeMsMax } from '../core/limits.ts';
import { withTimeLimit } from '../core/timeLimit.ts';

/** As `selfman-2026-12-21T11-00-00Z.backup`, with the time at which the backup began. */
const backupName = /^selfman-(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d)Z\.backup$/;
/** The end that `FileSink` gives the name of an unfinished file. */
const partEnd = /\.[0-9a-f]{8}\.part$/;

/** The file with the places of the backups: a line `NAME SEQUENCE RUNNING-TIME` for each, the newest first. */
const orderName = 'selfman-order.txt';

/** A complete backup. Those of earlier versions have neither a sequence number nor a running time. */
export interface FolderBackup {
  /** When it began, in milliseconds since 1970. */
  readonly atMs: number;
  readonly sequence?: number | undefined;
  readonly runMs?: number | undefined;
}

export interface FolderState {
  /** The newest first. */
  readonly backups: readonly FolderBackup[];
  /** Whether a peer is writing a backup. */
  readonly isBusy: boolean;
}

/** The folder of the regular backups. Only files with exactly their names are removed. */
export class BackupFolder {
  readonly #path: string;
  /** The last change of each unfinished backup, and when that was first seen on the monotonic clock. */
  #parts = new Map<string, { readonly mtimeMs: number; readonly seenMs: number }>();

  constructor(path: string) {
    this.#path = path;
  }

  get path(): string {
    return this.#path;
  }

  /** The path of a backup that begins at this time. */
  pathAt(atMs: number): string {
    return join(this.#path, nameAt(atMs));
  }

  /** Removes unfinished backups of peers that ended while they wrote. The failure is a sentence. */
  async read(monotonicMs: number): Promise<Result<FolderState, string>> {
    if (!(await answers(this.#path)))
      return failure(`The folder ${this.#path} has not answered for ${backupProbeMsMax / 1000} s. Check its disk.`);

    try {
      const names = await this.#names();
      const parts = names.filter((name) => partEnd.test(name) && timeIn(name.replace(partEnd, '')) !== undefined);
      await this.#watchParts(parts, monotonicMs);

      return success({ backups: await this.#backupsIn(names), isBusy: this.#parts.size > 0 });
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      return failure(
        code === 'ENOENT'
          ? `There is no folder ${this.#path} on this peer. Create or mount it, or name another one in the policy.`
          : `The folder ${this.#path} cannot be used: ${message}.`,
      );
    }
  }

  /** Notes the place of a new backup, and removes those that it replaces. */
  async add(saved: FolderBackup, retention: { readonly keep: number; readonly everyMs: number }): Promise<void> {
    const others = (await this.#backupsIn(await this.#names())).filter(({ atMs }) => atMs !== saved.atMs);
    const all = [saved, ...others];
    const count = Math.min(keptCount(all.map(asSequenced), retention), folderKeepFactorMax * retention.keep);

    // A backup without its line would be sorted by its date, so the line of a removed one stays until the next time.
    await this.#writeOrder(all);
    for (const { atMs } of all.slice(count)) await rm(this.pathAt(atMs));
  }

  async #writeOrder(backups: readonly FolderBackup[]): Promise<void> {
    const lines = backups.filter(({ sequence }) => sequence !== undefined).map(lineOf);
    await publishFile(join(this.#path, orderName), lines.join(''), 0o644);
  }

  async #backupsIn(names: readonly string[]): Promise<readonly FolderBackup[]> {
    const text = names.includes(orderName) ? await readFile(join(this.#path, orderName), 'utf8') : '';
    const lines = [...text.matchAll(/^(\S+) (\d{1,15}) (\d{1,15})$/gm)];
    const places = new Map(
      lines.map(([, name, sequence, runMs]) => [name, { sequence: Number(sequence), runMs: Number(runMs) }]),
    );

    const backups = names.flatMap((name) => {
      const atMs = timeIn(name);
      return atMs === undefined ? [] : { atMs, ...places.get(name) };
    });
    return backups.sort((a, b) => newestFirst(asSequenced(a), asSequenced(b)));
  }

  async #names(): Promise<readonly string[]> {
    const entries = await readdir(this.#path, { withFileTypes: true });
    return entries.filter((entry) => entry.isFile()).map(({ name }) => name);
  }

  /** The times of files are on the clock of another machine, so only their changes count. */
  async #watchParts(names: readonly string[], monotonicMs: number): Promise<void> {
    const before = this.#parts;
    this.#parts = new Map();

    for (const name of names) {
      const path = join(this.#path, name);

      // A part that is gone was completed meanwhile.
      const found = await stat(path).catch(() => undefined);
      if (found === undefined) continue;

      const known = before.get(name);
      const part = known?.mtimeMs === found.mtimeMs ? known : { mtimeMs: found.mtimeMs, seenMs: monotonicMs };
      if (monotonicMs - part.seenMs < backupPartMs) this.#parts.set(name, part);
      else await rm(path, { force: true });
    }
  }
}

export function asSequenced(backup: FolderBackup): FolderBackup & Sequenced {
  return { ...backup, fromMs: backup.atMs, toMs: backup.atMs };
}

function lineOf({ atMs, sequence, runMs }: FolderBackup): string {
  return `${nameAt(atMs)} ${sequence} ${runMs}\n`;
}

/** The probes that have not ended, by their paths. One that waits for a disk may not even be killed. */
const probes = new Map<string, Promise<true>>();

/** Asks in another process, because a hanging disk would hold one of the few threads that also write the store. */
async function answers(path: string): Promise<boolean> {
  const probe =
    probes.get(path) ??
    new Promise<true>((resolve) => {
      const child = spawn('ls', [`${path}/`], { stdio: 'ignore' });
      child
        .once('error', () => resolve(true))
        .once('exit', () => resolve(true))
        .unref();
    }).finally(() => probes.delete(path));
  probes.set(path, probe);

  return (await withTimeLimit(probe, backupProbeMsMax)) ?? false;
}

function nameAt(atMs: number): string {
  return `selfman-${new Date(atMs).toISOString().slice(0, 19).replaceAll(':', '-')}Z.backup`;
}

/** When a backup with this name began; undefined for any other file. */
function timeIn(name: string): number | undefined {
  const [, day, hour, minute, second] = backupName.exec(name) ?? [];
  const atMs = Date.parse(`${day}T${hour}:${minute}:${second}Z`);
  // February 31 is read as a day in March.
  return Number.isNaN(atMs) || nameAt(atMs) !== name ? undefined : atMs;
}
