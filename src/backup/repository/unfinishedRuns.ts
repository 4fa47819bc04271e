import { mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../base/index.ts';
import { unfinishedRunsMax } from './limits.ts';

/**
 * Notes the runs of restic on this peer that may have left a lock, as files with their process ids for names. The host
 * name in a lock proves nothing, because several machines may have it. A note that is lost only makes backups wait.
 */
export class UnfinishedRuns {
  readonly #folder: string;

  constructor(cache: string) {
    this.#folder = join(cache, 'unfinished');
  }

  add(pid: number): void {
    attempt(() => {
      mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
      this.#trim();
      writeFileSync(join(this.#folder, String(pid)), '');
    });
  }

  remove(pid: number): void {
    attempt(() => rmSync(join(this.#folder, String(pid))));
  }

  /** Returns the process ids of the runs that have ended. */
  ended(): readonly number[] {
    const pids = (attempt(() => readdirSync(this.#folder)) ?? []).map(Number);
    return pids.filter((pid) => pid > 0 && !attempt(() => process.kill(pid, 0)));
  }

  #trim(): void {
    const notes = this.ended().map((pid) => ({ pid, atMs: statSync(join(this.#folder, String(pid))).mtimeMs }));
    notes.sort((a, b) => b.atMs - a.atMs);

    for (const { pid } of notes.slice(unfinishedRunsMax - 1)) this.remove(pid);
  }
}
