import type { Range } from '../../../foundation/base/index.ts';
import { barOf, type TransactionRecord, within } from '../../command/index.ts';
import type { StateData } from '../stateData.ts';

/** One of the two cells in a merge. */
interface TransactionSide {
  readonly data: StateData;
  readonly range: Range;
}

/**
 * Merges what two cells know of transactions. The merged cell has a single vote for all that it holds. If one of the
 * two has not voted, the transaction is cancelled, and the vote of the other is reverted. If one has committed it, the
 * other commits it now (TX-16).
 */
export function mergeTransactions(lower: TransactionSide, upper: TransactionSide): TransactionRecord[] {
  const united: TransactionRecord[] = [];
  const known = [...lower.data.intents.records, ...upper.data.intents.records];
  for (const id of [...new Set(known.map(({ name }) => name.id))].sort()) {
    united.push(unite(id, lower, upper));
  }
  return united;
}

function unite(id: string, lower: TransactionSide, upper: TransactionSide): TransactionRecord {
  const [a, b] = [lower, upper].map(({ data }) => data.intents.get(id));
  if (a !== undefined && b !== undefined) return uniteKnown(a, b, lower, upper);

  const [record, transactionSide, other] = a === undefined ? [b!, upper, lower] : [a, lower, upper];
  const isAlone = within(record.name.participants, other.range).length === 0;
  if (isAlone || record.state !== 'prepared') return record;

  // The other cell has not voted, so the transaction is not committed, and no client was told that it is. The vote
  // cannot follow later either: if a split separates the two again, the cell that has not voted has the cancellation
  // record.
  transactionSide.data.intents.settle(id, 0);
  return barOf(record.name, record.sinceMs);
}

function uniteKnown(
  a: TransactionRecord,
  b: TransactionRecord,
  lower: TransactionSide,
  upper: TransactionSide,
): TransactionRecord {
  if (a.state === b.state) {
    const { state } = a;
    return {
      name: a.name,
      state,
      version: Math.max(a.version, b.version),
      sinceMs: Math.min(a.sinceMs, b.sinceMs),
      sharedKeys: [...a.sharedKeys, ...b.sharedKeys],
      sharedRanges: [...a.sharedRanges, ...b.sharedRanges],
      ownKeys: [...a.ownKeys, ...b.ownKeys],
      writes: [...a.writes, ...b.writes],
      elements: [...a.elements, ...b.elements],
      changes: [...(a.changes ?? []), ...(b.changes ?? [])],
    };
  }

  const [open, over, transactionSide] = a.state === 'prepared' ? [a, b, lower] : [b, a, upper];
  // One has committed it, the other has cancelled it. A commit needs all votes, so the cancellation came later: a cell
  // forgets a committed transaction when all participants have logged the outcome, and creates a cancellation record if
  // a slow peer asks afterwards. So it is committed in both, and further queries get that answer.
  if (open.state !== 'prepared') return a.state === 'committed' ? a : b;

  const version = over.state === 'committed' ? over.version : 0;
  transactionSide.data.intents.settle(open.name.id, version);
  if (version > 0) transactionSide.data.fulfil(open, version);
  return over;
}
