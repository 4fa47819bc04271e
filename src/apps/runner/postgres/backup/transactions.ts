/** The transactions that have ended: all below `next`, except for the `running` ones. */
export interface EndedTransactions {
  readonly next: number;
  readonly running: readonly number[];
}

/** Parses the text of `pg_current_snapshot()`, such as `10:20:10,14`. */
export function endedTransactionsIn(snapshot: string): EndedTransactions {
  const [, next, running] = snapshot.split(':');
  return { next: Number(next), running: running ? running.split(',').map(Number) : [] };
}

/** Whether any transaction but the `marks` has ended between two readings. One that only reads has no number. */
export function hasChanged(before: EndedTransactions, after: EndedTransactions, marks: readonly number[]): boolean {
  const count = after.next - before.next;
  if (count < 0 || count > marks.length + after.running.length) return true;

  const candidates = [...before.running, ...Array.from({ length: count }, (_, i) => before.next + i)];
  return candidates.some((xid) => !after.running.includes(xid) && !marks.includes(xid));
}
