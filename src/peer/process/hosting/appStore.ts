import { createHash, randomBytes } from 'node:crypto';
import { failure, type Result, success } from '../../../base/index.ts';
import { bytes, json, type Store } from '../../../client/index.ts';
import {
  type App,
  type AppPlacements,
  appsPrefix,
  deployKeyName,
  type Host,
  type HostReport,
  hostPrefix,
  hostsIn,
  partBytes,
  placedPrefix,
} from '../../../hosting/index.ts';
import type { View } from '../../../membership/index.ts';
import { filesPauseMs } from '../limits.ts';
import { type RecordStore, recordName } from '../records/recordStore.ts';
import { readAll } from './recordScan.ts';

const deployKeyBytes = 24;
const digits = 6;

function filesName(hash: string, part: number): string {
  return `files/${hash}/${String(part).padStart(digits, '0')}`;
}

/** The records about applications, for operators. */
export class AppStore {
  readonly #records: RecordStore;
  readonly #apps: Store<string, App>;
  readonly #view: () => Promise<View | undefined>;

  /** `view`: the peers as this one sees them now. */
  constructor(records: RecordStore, view: () => Promise<View | undefined>) {
    this.#records = records;
    this.#view = view;
    this.#apps = records.as(recordName, json<App>());
  }

  /** What a program must know to deploy, in a system without passwords: who can read the folder of a peer does. */
  async deployKey(): Promise<string | undefined> {
    const keys = this.#records.as(recordName, json<string>());
    const found = await keys.transact(async (tx) => {
      const known = await tx.get(deployKeyName);
      if (known !== undefined) return known;
      const made = randomBytes(deployKeyBytes).toString('hex');
      tx.put(deployKeyName, made);
      return made;
    });
    return found.ok ? found.value : undefined;
  }

  /** Undefined while they cannot be read; the same below. */
  async apps(): Promise<readonly App[] | undefined> {
    const found = await readAll<App>(this.#records, appsPrefix);
    return found && [...found.values()];
  }

  placements(): Promise<ReadonlyMap<string, AppPlacements> | undefined> {
    return readAll(this.#records, placedPrefix);
  }

  /** What the peers report that are alive. */
  async hosts(): Promise<readonly Host[] | undefined> {
    const [found, view] = await Promise.all([readAll<HostReport>(this.#records, hostPrefix), this.#view()]);
    return found && hostsIn([...found.values()], view);
  }

  /** Changes an application in one transaction with reading it. `change` may throw a sentence. */
  async change(
    name: string,
    change: (app: App | undefined) => App | undefined,
  ): Promise<Result<App | undefined, string>> {
    let refusal = '';
    const key = appsPrefix + name;
    const done = await this.#apps.transact(async (tx) => {
      refusal = '';
      const known = await tx.get(key);
      try {
        const app = change(known);
        if (app === undefined) tx.delete(key);
        else tx.put(key, app);
        return app;
      } catch (error) {
        refusal = (error as Error).message;
        return undefined;
      }
    });
    if (refusal !== '') return failure(refusal);
    return done.ok ? success(done.value) : failure(done.error.message);
  }

  /** Stores the packed files of a release in parts, with rests in which others are served. */
  async saveFiles(hash: string, packed: Uint8Array): Promise<Result<undefined, string>> {
    const parts = this.#records.as(recordName, bytes);
    for (let at = 0; at < packed.length; at += partBytes) {
      const stored = await parts.put(filesName(hash, at / partBytes), packed.subarray(at, at + partBytes));
      if (!stored.ok) return failure(stored.error.message);
      await new Promise((resolve) => setTimeout(resolve, filesPauseMs));
    }
    return success(undefined);
  }

  /** The packed files of a release; undefined if they cannot be read, or if parts of them are missing. */
  async readFiles(hash: string): Promise<Uint8Array | undefined> {
    const parts: Uint8Array[] = [];
    const sum = createHash('sha256');
    for await (const row of this.#records.as(recordName, bytes).scan({ prefix: `files/${hash}/` })) {
      if (!row.ok) return undefined;
      parts.push(row.value.value);
      sum.update(row.value.value);
    }
    return sum.digest('hex') === hash ? Buffer.concat(parts) : undefined;
  }

  /** Deletes the files of releases that no application has any more. */
  async removeFiles(hashes: readonly string[]): Promise<void> {
    const apps = await this.apps();
    if (apps === undefined) return;
    const used = new Set(apps.flatMap(({ releases }) => releases.map(({ files }) => files)));
    const parts = this.#records.as(recordName, bytes);
    for (const hash of hashes) {
      if (used.has(hash)) continue;
      for await (const row of parts.scan({ prefix: `files/${hash}/` })) if (row.ok) await parts.delete(row.value.key);
    }
  }
}
