import { randomUUID } from 'node:crypto';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordStore } from '../core/recordStore.ts';
import { lockMs, lockRenewalMs } from './limits.ts';

interface RestoreRecord {
  readonly id: string;
  /** The store that it reads. */
  readonly store: string;
  /** The application whose keys it replaces. Once stopped, that does not start (BACKUP-14). */
  readonly app: string | undefined;
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    storeRestore: RestoreRecord;
  }
}

/**
 * Runs one restore at a time in the whole system. Two in one store would mix their keys. `work` calls `requireLock`
 * before each write, which throws once another restore may have begun.
 */
export async function withRestoreLock(
  records: RecordStore,
  subject: Omit<RestoreRecord, 'id'>,
  work: (requireLock: () => void) => Promise<void>,
): Promise<void> {
  const ref = systemRecords.storeRestore;
  const own = { id: randomUUID(), ...subject };
  let heldUntilMs = 0;

  const update = async (step: 'take' | 'renew' | 'release') => {
    const beganMs = performance.now();
    const found = await records.transact(async (tx) => {
      const stored = await tx.get(ref);
      const isOwn = stored === undefined ? step === 'take' : stored.id === own.id;

      if (isOwn && step === 'release') tx.delete(ref);
      else if (isOwn) tx.put(ref, own, { expiresAfterMs: lockMs });
      return { isOwn, stored };
    });

    if (found.ok && found.value.isOwn) heldUntilMs = Math.max(heldUntilMs, beganMs + lockMs - lockRenewalMs);
    return found;
  };

  const taken = await update('take');
  if (!taken.ok) throw new Error(taken.error);
  if (!taken.value.isOwn)
    throw new Error(
      `the store ${taken.value.stored?.store} is being restored. Try again after that, or ${lockMs / 1000} s after its peer has died`,
    );

  const renewal = setInterval(() => void update('renew'), lockRenewalMs);
  try {
    await work(() => {
      if (performance.now() > heldUntilMs) throw new Error('this peer was cut off from the others for too long');
    });
  } finally {
    clearInterval(renewal);
    await update('release');
  }
}
