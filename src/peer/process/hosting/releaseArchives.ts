import { existsSync, readdirSync, statSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { releasesKept } from '../../../hosting/index.ts';
import { makePassage, privateFileMode, remove } from '../../../runner/index.ts';

const hashPattern = /^[0-9a-f]{64}/;

/** The packed files of releases on this machine, and the folders that the runner makes beside them. */
export class ReleaseArchives {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Undefined: it is not here. */
  find(hash: string): string | undefined {
    const archive = this.#archiveOf(hash);
    return existsSync(archive) ? archive : undefined;
  }

  /** Stores an archive atomically. */
  async keep(hash: string, packed: Uint8Array): Promise<void> {
    for (const path of [dirname(this.#folder), this.#folder]) makePassage(path);
    const archive = this.#archiveOf(hash);
    await writeFile(`${archive}.new`, packed, { mode: privateFileMode });
    await rename(`${archive}.new`, archive);
  }

  /** Removes the releases that nothing here uses, except the last ones: a rollback may need them. */
  removeUnused(used: ReadonlySet<string>): void {
    const names = existsSync(this.#folder) ? readdirSync(this.#folder) : [];
    const unused = new Set(names.flatMap((name) => hashPattern.exec(name) ?? []).filter((hash) => !used.has(hash)));
    const old = [...unused].sort((a, b) => this.#fetchedMs(b) - this.#fetchedMs(a)).slice(releasesKept);
    for (const name of names) if (old.some((hash) => name.startsWith(hash))) void remove(join(this.#folder, name));
  }

  /** Returns when the archive was fetched; 0 if it is missing, so that it counts as the oldest. */
  #fetchedMs(hash: string): number {
    return statSync(this.#archiveOf(hash), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  }

  #archiveOf(hash: string): string {
    return join(this.#folder, `${hash}.tgz`);
  }
}
