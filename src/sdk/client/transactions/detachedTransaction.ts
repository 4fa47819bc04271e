import type { Work } from '../../../store/command/index.ts';
import type { Codecs } from '../codecs.ts';
import { Transaction } from './transaction.ts';
import { TransactionScope } from './transactionScope.ts';

/** A transaction that its creator commits, as a part of another one. Its failures are thrown as `TransactionAbort`. */
export interface DetachedTransaction<K, V> {
  readonly tx: Transaction<K, V>;
  /** Returns its checks and writes so far. */
  work(): Work;
}

export function detachedTransaction<K, V>(codecs: Codecs<K, V>): DetachedTransaction<K, V> {
  const tx = new Transaction(codecs, new TransactionScope(codecs.bridge));
  return { tx, work: () => tx.command() as Work };
}
