import { spawn } from 'node:child_process';
import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { failure, type Result, success } from '../../../base/index.ts';
import { backupPartMs, backupProbeMsMax } from '../limits.ts';
import { withTimeLimit } from '../timeLimit.ts';

/** As `selfman-2026-12-21T11-00-00Z.backup`, with the time at which the backup began. */
const backupName = /^selfman-(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d)Z\.backup$/;
/** The end that `FileSink` gives the name of an unfinished file. */
const partEnd = /\.[0-9a-f]{8}\.part$/;

export interface FolderState {
  /** When the complete backups began, in milliseconds since 1970, the latest first. */
  readonly times: readonly number[];
  /** Whether a peer is writing a backup. */
  readonly isBusy: boolean;
}

/** The folder of the regular backups. Only files with exactly their names are removed. */
export class BackupFolder {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  /** The path of a backup that begins at this time. */
  pathAt(atMs: number): string {
    return join(this.#path, nameAt(atMs));
  }

  /** Removes unfinished backups of peers that ended while they wrote. The failure is a sentence. */
  async read(): Promise<Result<FolderState, string>> {
    if (!(await answers(this.#path)))
      return failure(`The folder ${this.#path} has not answered for ${backupProbeMsMax / 1000} s. Check its disk.`);

    try {
      const names = await this.#names();
      const parts = names.filter((name) => partEnd.test(name) && timeIn(name.replace(partEnd, '')) !== undefined);
      const areGrowing: boolean[] = [];
      for (const name of parts) areGrowing.push(await this.#isGrowing(name));

      return success({ times: timesIn(names), isBusy: areGrowing.includes(true) });
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      return failure(
        code === 'ENOENT'
          ? `There is no folder ${this.#path} on this peer. Create or mount it, or name another one in the policy.`
          : `The folder ${this.#path} cannot be used: ${message}.`,
      );
    }
  }

  /** Keeps the backup that began at `savedMs` and the latest others, `keep` in all, and removes the rest. */
  async tidy(savedMs: number, keep: number): Promise<void> {
    const others = timesIn(await this.#names()).filter((atMs) => atMs !== savedMs);
    for (const atMs of others.slice(keep - 1)) await rm(this.pathAt(atMs));
  }

  async #names(): Promise<readonly string[]> {
    const entries = await readdir(this.#path, { withFileTypes: true });
    return entries.filter((entry) => entry.isFile()).map(({ name }) => name);
  }

  async #isGrowing(part: string): Promise<boolean> {
    const path = join(this.#path, part);
    // A part that is gone was completed meanwhile.
    const found = await stat(path).catch(() => undefined);
    if (found === undefined || Date.now() - found.mtimeMs < backupPartMs) return found !== undefined;
    await rm(path, { force: true });
    return false;
  }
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

function timesIn(names: readonly string[]): readonly number[] {
  return names.flatMap((name) => timeIn(name) ?? []).sort((a, b) => b - a);
}

/** When a backup with this name began; undefined for any other file. */
function timeIn(name: string): number | undefined {
  const [, day, hour, minute, second] = backupName.exec(name) ?? [];
  const atMs = Date.parse(`${day}T${hour}:${minute}:${second}Z`);
  // February 31 is read as a day in March.
  return Number.isNaN(atMs) || nameAt(atMs) !== name ? undefined : atMs;
}
