import { randomUUID } from 'node:crypto';
import { systemRecords } from '../../../../records/index.ts';
import type { RecordStore } from '../../records/recordStore.ts';
import { lockMs } from './limits.ts';

interface RestoreRecord {
  readonly id: string;
  /** What it restores, for people. */
  readonly subject: string;
}

declare module '../../../../records/index.ts' {
  interface RecordValues {
    storeRestore: RestoreRecord;
  }
}

/** Runs one restore at a time in the whole system. Two in one store would mix their keys. */
export async function withRestoreLock(records: RecordStore, subject: string, work: () => Promise<void>): Promise<void> {
  const ref = systemRecords.storeRestore;
  const own = { id: randomUUID(), subject };

  /** Returns the record of another restore, if there is one. */
  const update = (isOver: boolean) =>
    records.transact(async (tx) => {
      const found = await tx.get(ref);
      if (found !== undefined && found.id !== own.id) return found;

      if (isOver) tx.delete(ref);
      else tx.put(ref, own, { expiresAfterMs: lockMs });
      return undefined;
    });

  const taken = await update(false);
  if (!taken.ok) throw new Error(taken.error);
  if (taken.value !== undefined) throw new Error(`${taken.value.subject} is being restored. Try again after that`);

  const renewal = setInterval(() => void update(false), lockMs / 4);
  try {
    await work();
  } finally {
    clearInterval(renewal);
    await update(true);
  }
}
