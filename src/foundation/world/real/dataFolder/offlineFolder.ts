import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { type Bytes, failure, type Key, type Range, type Result, success } from '../../../base/index.ts';
import { EngineView, engineMissing, openDatabase } from '../engine.ts';
import { type ReadJournal, readJournal } from '../journal/journalRecovery.ts';
import type { Database } from '../rowTree.ts';
import { errorName, type IdentityRecord, identityIn } from './folder.ts';
import { earlierHolder, FolderLock, lockSettled } from './folderLock.ts';

export type OfflineJournal = ReadJournal;

/** The data folder of a peer that is not running. It is only read, never changed. */
export class OfflineFolder {
  readonly path: string;
  readonly identity: IdentityRecord;
  /** True if the folder was copied from that of a peer. */
  readonly isCopy: boolean;
  readonly journal: OfflineJournal;
  readonly #database: Database;
  readonly #view: EngineView;

  private constructor(
    path: string,
    identity: { readonly record: IdentityRecord; readonly isCopy: boolean },
    journal: OfflineJournal,
    database: Database,
  ) {
    this.path = path;
    this.identity = identity.record;
    this.isCopy = identity.isCopy;
    this.journal = journal;
    this.#database = database;
    this.#view = EngineView.latest(database);
  }

  /** Opens the folder. A failure says what happened and what to do. */
  static async open(path: string): Promise<Result<OfflineFolder, string>> {
    const folder = resolve(path);
    if (!existsSync(folder)) return failure(`there is no folder ${folder}`);
    try {
      await lockSettled(folder);
      const holder = OfflineFolder.holder(folder) ?? earlierHolder(folder);
      if (holder !== undefined) {
        return failure(`${folder} is in use by process ${holder}: stop that peer first, or ask it with selfman status`);
      }

      const identity = identityIn(folder);
      if (!identity.ok) return identity;
      if (!existsSync(join(folder, 'state/data.mdb'))) return failure(engineMissing(folder));

      const salt = Number.parseInt(identity.value.record.incarnation.slice(0, 8), 16);
      const journal = await readJournal(readingFiles(join(folder, 'journal')), salt);
      const database = openDatabase(join(folder, 'state'), { readOnly: true });
      return success(new OfflineFolder(folder, identity.value, journal, database));
    } catch (error) {
      return failure(sentenceOf(error as NodeJS.ErrnoException, folder));
    }
  }

  /** The id of the process that has a folder open; undefined if there is none. */
  static holder(folder: string): number | undefined {
    return FolderLock.holder(folder);
  }

  get(key: Key): Bytes | undefined | 'damaged' {
    return this.#view.get(key);
  }

  /** The rows of the engine in order, including those whose checksum does not match. */
  rows(range: Range): Generator<{ readonly key: Key; readonly value: Bytes | 'damaged' }> {
    return this.#view.rows(range);
  }

  async close(): Promise<void> {
    this.#view.close();
    await this.#database.close();
  }
}

function sentenceOf(error: NodeJS.ErrnoException, folder: string): string {
  if (!['EACCES', 'EPERM', 'EROFS'].includes(errorName(error) ?? ''))
    return `${folder} cannot be read: ${error.message}`;
  const reason = 'without permission to read and write it, a running peer cannot be detected';
  return `${folder} was not examined: ${reason}. Run this as the user of the peer`;
}

function readingFiles(folder: string) {
  return {
    list: async () => (existsSync(folder) ? readdir(folder) : []),
    read: async (name: string) => new Uint8Array(await readFile(join(folder, name))),
  };
}
