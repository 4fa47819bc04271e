import { randomBytes } from 'node:crypto';
import { appendFile, mkdir, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { type LocalStoreRecord, roomBytesMin, writeRoomBytesMin } from '../../../apps/hosting/index.ts';
import { usableSpaceIn } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { LogProgress } from '../../../store/state/index.ts';
import { frameOfChunk } from '../../backupFiles/index.ts';
import { asClause, backupPace } from '../repository/index.ts';
import { ChangeCollector, type CollectorInit } from './changeCollector.ts';
import { localChangesBytesMin } from './limits.ts';
import { StoreBaseFolder, syncFile } from './storeBaseFolder.ts';

export interface LocalStoreArchiverInit extends CollectorInit {
  /** The folder with the base backups of this peer. */
  readonly folder: string;
}

/** The base backup that gets the changes. */
interface OpenBase {
  readonly id: string;
  readonly progress: LogProgress;
  readonly piece: string;
}

class NoRoomError extends Error {}

/** Writes the local backups of the stores on this peer. Its caller lets the calls take turns. */
export class LocalStoreArchiver {
  readonly #init: LocalStoreArchiverInit;
  #open: OpenBase | undefined;

  constructor(init: LocalStoreArchiverInit) {
    this.#init = init;
  }

  folderOf(id: string): StoreBaseFolder {
    return new StoreBaseFolder(join(this.#init.folder, id));
  }

  /** Adds all changes up to now, and a base backup if one is due. The record gets the problem that it throws. */
  async save(): Promise<void> {
    try {
      await this.#save(await this.#update((record) => record));
    } catch (error) {
      this.#open = undefined;

      const lacksRoom = error instanceof NoRoomError || undefined;
      await this.#update((record) => ({ ...record, problem: asClause((error as Error).message), lacksRoom }));
      throw error;
    }
  }

  async #save({ current }: LocalStoreRecord): Promise<void> {
    if (current === undefined) return this.#addBase();

    // A base backup that cannot be read must not keep the next one from beginning.
    const folder = this.folderOf(current);
    const opened = this.#open?.id === current ? this.#open : await folder.open().catch(() => undefined);
    const open = opened && { ...opened, id: current };
    this.#open = open;

    const isComplete = open !== undefined && (await this.#collect(open));
    await this.#update((record) => ({ ...withEnd(record, open), current: isComplete ? current : undefined }));
    if (!isComplete) return this.#addBase();

    const { baseBytes, changeBytes } = await folder.measure();
    const isLong = changeBytes > Math.max(localChangesBytesMin, baseBytes);
    if (isLong && (await this.#freeBytes()) > baseBytes + roomBytesMin) await this.#addBase(open);
  }

  /** `former` gets the changes up to the new base backup. The spools keep those until the record has both. */
  async #addBase(former?: OpenBase): Promise<void> {
    const { entry, peer, signal } = this.#init;
    const id = randomBytes(6).toString('hex');
    const folder = this.folderOf(id);
    const pace = backupPace(signal);

    try {
      const fromVersion = await folder.write(entry, (bytes) => this.#requireRoom(bytes + roomBytesMin).then(pace));
      const open = { id, ...(await folder.open()) };
      if (!(await this.#collect(open))) throw new Error('no peer has all changes since its base backup');
      if (former !== undefined) await this.#collect(former);

      const base = { id, peer, fromVersion, toVersion: open.progress.closedVersion };
      this.#open = open;
      await this.#update((record) => {
        const ended = withEnd(record, former);
        return { ...ended, current: id, bases: [...ended.bases.filter((one) => one.id !== id), base] };
      });
    } catch (error) {
      // The record may have it all the same. Otherwise it goes as a leftover.
      if (this.#open?.id !== id) await rm(folder.path, { recursive: true, force: true });
      throw error;
    }
  }

  /** Returns false after a gap. */
  async #collect({ progress, piece }: OpenBase): Promise<boolean> {
    await this.#requireRoom(writeRoomBytesMin);

    const isComplete = await new ChangeCollector(this.#init, progress).collect(async (chunk) => {
      const frame = frameOfChunk(chunk);
      await this.#requireRoom(frame.length + writeRoomBytesMin);
      await appendFile(piece, frame, { mode: 0o600 });
    });

    await syncFile(piece);
    return isComplete;
  }

  /** Throws unless this peer is the archiver. */
  async #update(change: (record: LocalStoreRecord) => LocalStoreRecord): Promise<LocalStoreRecord> {
    const stored = await this.#init.root.records.transact(async (tx) => {
      const record = await tx.get(systemRecords.localStores);
      if (record?.archiver !== this.#init.peer) return undefined;

      const next = change(record);
      if (next !== record) tx.put(systemRecords.localStores, next);
      return next;
    });

    if (!stored.ok) throw new Error(stored.error);
    if (stored.value === undefined) throw new Error('another peer writes the local backups of the stores');
    return stored.value;
  }

  async #freeBytes(): Promise<number> {
    await mkdir(this.#init.folder, { recursive: true, mode: 0o700 });

    return usableSpaceIn(await statfs(this.#init.folder)).freeBytes;
  }

  async #requireRoom(bytes: number): Promise<void> {
    const missing = bytes - (await this.#freeBytes());

    if (missing > 0) throw new NoRoomError(`its disk lacks ${Math.ceil(missing / 2 ** 20)} MB for it`);
  }
}

/** Notes how far a base backup reaches, and that the last attempt has succeeded. */
function withEnd(record: LocalStoreRecord, open: OpenBase | undefined): LocalStoreRecord {
  const bases = record.bases.map((one) =>
    one.id === open?.id ? { ...one, toVersion: open.progress.closedVersion } : one,
  );

  return { ...record, bases, problem: undefined, lacksRoom: undefined };
}
