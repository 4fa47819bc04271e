import { type PeerKey, type PeerKeyRecord, writePeerKey } from '../../../foundation/security/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordStore } from '../core/recordStore.ts';

export interface PeerKeyCopyInit {
  readonly records: RecordStore;
  readonly key: PeerKey;
  readonly log: Log;
  /** The absolute path of the data folder, and the record that it had at the start. */
  readonly folder: string;
  readonly stored: PeerKeyRecord | undefined;
  /** False for a peer that must leave its folder empty. */
  readonly isStoring: boolean;
}

/** The record of the peer key as this peer has last read it. It is kept in the folder, for restarts and for newcomers. */
export class PeerKeyCopy {
  readonly folder: string;
  record: PeerKeyRecord | undefined;
  readonly #init: PeerKeyCopyInit;
  /** The JSON of the record in the folder. */
  #storedText: string | undefined;
  #hasWarned = false;
  #isClosed = false;
  #reading: Promise<void> | undefined;

  constructor(init: PeerKeyCopyInit) {
    this.#init = init;
    this.folder = init.folder;
    this.record = init.stored;
    this.#storedText = JSON.stringify(init.stored);
  }

  /** Reads the record. The copy stays if the store is unreachable, or has none. Callers share a read. */
  refresh(): Promise<void> {
    this.#reading ??= this.#init.records.get(systemRecords.peerKey).then((found) => {
      this.#reading = undefined;
      if (found.ok && found.value !== undefined) this.update(found.value);
    });

    return this.#reading;
  }

  update({ key: recordedKey, hosts }: PeerKeyRecord): void {
    const { key, isStoring } = this.#init;
    key.value ??= recordedKey;
    this.record = { key: key.value, hosts };

    if (isStoring && !this.#isClosed && JSON.stringify(this.record) !== this.#storedText) this.#store(this.record);
  }

  /** Ends the writes to the folder. */
  close(): void {
    this.#isClosed = true;
  }

  /** After a failure the next read tries again. */
  #store(record: PeerKeyRecord): void {
    try {
      writePeerKey(this.folder, record);
      this.#storedText = JSON.stringify(record);
    } catch (error) {
      const text = `the peer key cannot be stored: ${(error as Error).message}`;
      if (!this.#hasWarned) this.#init.log.note('warn', 'network', () => text);
      this.#hasWarned = true;
    }
  }
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    peerKey: PeerKeyRecord;
  }
}
