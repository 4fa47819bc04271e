import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { makePassage, privateFileMode, remove } from '../../../apps/runner/index.ts';
import { attempt } from '../../../foundation/base/index.ts';
import { publishFile } from '../../../foundation/disk/index.ts';

const hashPattern = /^[0-9a-f]{64}/;

/** The packed files of releases on this machine, and the folders that the runner makes beside them. */
export class ReleaseArchives {
  readonly #folder: string;
  /** The results of the checks, by hash. */
  readonly #isWhole = new Map<string, boolean>();
  /** The archives that are being written. A deployment fetches its files before a record names them. */
  readonly #writing = new Set<string>();

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Undefined: it is not here, or it is damaged. Earlier versions did not sync archives, so each is checked once. */
  find(hash: string): string | undefined {
    const archive = this.#archiveOf(hash);
    if (!existsSync(archive)) return undefined;

    if (!this.#isWhole.has(hash)) this.#isWhole.set(hash, attempt(() => hashOf(readFileSync(archive))) === hash);
    return this.#isWhole.get(hash) ? archive : undefined;
  }

  async keep(hash: string, packed: Uint8Array): Promise<void> {
    for (const path of [dirname(this.#folder), this.#folder]) makePassage(path);

    this.#writing.add(hash);
    await publishFile(this.#archiveOf(hash), packed, privateFileMode).finally(() => this.#writing.delete(hash));
    this.#isWhole.set(hash, true);
  }

  /** Removes the releases that nothing here uses, except the last `spares`: a rollback may need them. */
  removeUnused(used: ReadonlySet<string>, spares: number): void {
    const names = existsSync(this.#folder) ? readdirSync(this.#folder) : [];
    const hashes = names.flatMap((name) => hashPattern.exec(name) ?? []);
    const unused = new Set(hashes.filter((hash) => !used.has(hash) && !this.#writing.has(hash)));
    const old = [...unused].sort((a, b) => this.#fetchedMs(b) - this.#fetchedMs(a)).slice(spares);
    for (const name of names) if (old.some((hash) => name.startsWith(hash))) void remove(join(this.#folder, name));
    for (const hash of old) this.#isWhole.delete(hash);
  }

  /** Returns when the archive was fetched; 0 if it is missing, so that it counts as the oldest. */
  #fetchedMs(hash: string): number {
    return statSync(this.#archiveOf(hash), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  }

  #archiveOf(hash: string): string {
    return join(this.#folder, `${hash}.tgz`);
  }
}

function hashOf(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex');
}
