import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { attempt } from '../../../foundation/base/index.ts';
import { draftOf, publishFile, syncPath } from '../../../foundation/disk/index.ts';
import { unfinishedRunsMax } from './limits.ts';

/** Empty on platforms without /proc. */
const bootId = attempt(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()) ?? '';

/** Whether a process of this user has the id. */
export function isRunning(pid: number): boolean {
  return attempt(() => process.kill(pid, 0)) ?? false;
}

/**
 * Notes the runs of restic on this peer that may have left a lock, as files with their process ids for names, and the
 * boot id as content. The host name in a lock proves nothing, because several machines may have it.
 */
export class UnfinishedRuns {
  readonly #folder: string;

  constructor(cache: string) {
    this.#folder = join(cache, 'unfinished');
  }

  /** Resolves when the note would survive a power loss. Never rejects: a lost note only makes backups wait. */
  add(pid: number): Promise<void> {
    return this.#publish(pid).catch(() => undefined);
  }

  remove(pid: number): void {
    for (const path of this.#pathsOf(pid)) attempt(() => rmSync(path));
  }

  /** Returns the process ids of the runs that have ended. Other processes may have those of an earlier boot. */
  ended(): readonly number[] {
    const pids = (attempt(() => readdirSync(this.#folder)) ?? []).map((name) => Number.parseInt(name, 10));
    return [...new Set(pids)].filter((pid) => pid > 0 && this.#hasEnded(pid));
  }

  #hasEnded(pid: number): boolean {
    const noted = attempt(() => readFileSync(this.#pathsOf(pid)[0], 'utf8')) || bootId;
    return noted !== bootId || !isRunning(pid);
  }

  async #publish(pid: number): Promise<void> {
    const created = await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    this.#trim();
    await publishFile(this.#pathsOf(pid)[0], bootId, 0o600);

    if (created !== undefined) await syncPath(dirname(this.#folder));
  }

  #trim(): void {
    const timeOf = (pid: number): number => attempt(() => statSync(this.#pathsOf(pid)[0]).mtimeMs) ?? 0;
    const notes = this.ended().map((pid) => ({ pid, atMs: timeOf(pid) }));
    notes.sort((a, b) => b.atMs - a.atMs);

    for (const { pid } of notes.slice(unfinishedRunsMax - 1)) this.remove(pid);
  }

  /** A crash can leave the draft. */
  #pathsOf(pid: number): readonly [note: string, draft: string] {
    const note = join(this.#folder, String(pid));
    return [note, draftOf(note)];
  }
}
