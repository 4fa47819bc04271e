import { checkedStatesMax } from '../limits.ts';
import { type HistoryCheck, history } from '../trials/check.ts';
import { type Exchange, exchangesText, exchangeText, isAnswered } from '../trials/exchange.ts';
import {
  type DependencyEdge,
  dependencyEdges,
  findCycle,
  type TransactionRecord,
  undefinedText,
} from './dependencyGraph.ts';
import { type Judge, searchLinearization } from './linearizationSearch.ts';

/** The reads and writes of a transaction, by key. Values are plain data. */
export interface ReadsAndWrites {
  /** The values that it read, before its own writes. Undefined for a key without a value. */
  readonly reads: readonly (readonly [key: string, value: unknown])[];
  /** No two transactions may write the same value to a key, because a read tells by the value which write it saw. */
  readonly writes: readonly (readonly [key: string, value: unknown])[];
}

/** Tells the check what each transaction read and wrote. */
export interface TransactionModel<Call, Answer> {
  /**
   * Derives the reads and writes of a transaction from its call and its answer. Without an answer, returns the writes
   * that it makes if it was executed. Returns undefined if it did nothing, for example because it was refused.
   */
  readonly transaction: (call: Call, answer: Answer | undefined) => ReadsAndWrites | undefined;
  /** The initial value of a key. Default: none. */
  readonly initial?: (key: string) => unknown;
}

/**
 * Checks that transactions over many keys can be explained by one order, in which each comes after all that had ended
 * before it began (Papadimitriou 1979, Herlihy and Wing 1990). First it looks for cycles of transactions that must come
 * before each other, as Elle does (Kingsbury and Alvaro 2020): because of a read, an overwritten value or the time. If
 * there is none, it searches for a valid order, so every history that passes has one.
 */
export function strictlySerializable<Call, Answer>(model: TransactionModel<Call, Answer>): HistoryCheck<Call, Answer> {
  return history('strictly serializable', (exchanges) => {
    const initial = (key: string): string => textOf(model.initial?.(key));
    const [records, sentences] = recordsOf(model, exchanges, initial);
    if (sentences.length > 0) return sentences;

    const found = dependencyEdges(records, initial);
    if (found.anomalies.length > 0) return found.anomalies.map((one) => sayAnomaly(one, records));

    const cycle = findCycle(found.edges, records.length);
    if (cycle !== undefined) return [sayCycle(cycle, records)];
    return search(records, initial);
  });
}

type Records<Call, Answer> = readonly (TransactionRecord & { readonly exchange: Exchange<Call, Answer> })[];

/**
 * The transactions that were executed. One without an answer counts if its writes were read. Otherwise it makes no
 * difference.
 */
function recordsOf<Call, Answer>(
  { transaction }: TransactionModel<Call, Answer>,
  exchanges: readonly Exchange<Call, Answer>[],
  initial: (key: string) => string,
): [Records<Call, Answer>, string[]] {
  const sentences: string[] = [];
  const all = exchanges.flatMap((exchange) => {
    const done = transaction(exchange.call, exchange.answer);
    if (done === undefined) return [];

    const texts = (pairs: ReadsAndWrites['reads']) => new Map(pairs.map(([key, value]) => [key, textOf(value)]));
    const { invokedMs, returnedMs } = exchange;
    const reads = texts(isAnswered(exchange) ? done.reads : []);
    const torn = done.reads.find(([key, value]) => reads.has(key) && reads.get(key) !== textOf(value));
    if (torn !== undefined) sentences.push(`${torn[0]} was read with two values in one: ${exchangeText(exchange)}`);
    return [{ exchange, invokedMs, returnedMs, reads, writes: texts(done.writes) }];
  });

  const seen = new Set(all.flatMap(({ reads }) => [...reads].map(placeOf)));
  const writers = new Set<string>();
  for (const { writes, exchange } of all) {
    for (const [key, text] of writes) {
      const place = placeOf([key, text]);
      if (writers.has(place) || text === initial(key))
        sentences.push(
          `${place} was written before, so that no read tells whose write it saw: ${exchangeText(exchange)}`,
        );
      writers.add(place);
    }
  }

  return [
    all.filter(({ exchange, writes }) => isAnswered(exchange) || [...writes].some((one) => seen.has(placeOf(one)))),
    sentences,
  ];
}

function placeOf([key, text]: readonly [string, string]): string {
  return `${key} = ${text}`;
}

function textOf(value: unknown): string {
  return JSON.stringify(value) ?? undefinedText;
}

function search(records: Records<unknown, unknown>, initial: (key: string) => string): string[] {
  const spans = records.map((one) => ({ ...one, mayNeverHappen: false }));
  const verdict = searchLinearization(spans, judgeOf(records, initial), checkedStatesMax);
  if (verdict === 'holds') return [];
  const what = verdict === 'violated' ? 'can be in no order' : 'are too hard to judge';
  return [`the transactions ${what}:\n${exchangesText(records.map(({ exchange }) => exchange))}`];
}

/** The state is the list of all values, in the order in which the history first names their keys. */
function judgeOf(records: readonly TransactionRecord[], initial: (key: string) => string): Judge<readonly string[]> {
  const keys = [...new Set(records.flatMap(({ reads, writes }) => [...reads.keys(), ...writes.keys()]))];
  const places = new Map(keys.map((key, place) => [key, place]));
  const placed = (texts: ReadonlyMap<string, string>) =>
    [...texts].map(([key, text]) => [places.get(key)!, text] as const);
  const all = records.map(({ reads, writes }) => ({ reads: placed(reads), writes: placed(writes) }));

  return {
    initial: keys.map(initial),
    after: (state, index) => {
      const { reads, writes } = all[index]!;
      for (const [place, text] of reads) if (state[place] !== text) return undefined;
      const next = writes.length === 0 ? state : [...state];
      for (const [place, text] of writes) (next as string[])[place] = text;
      return { next };
    },
    text: (state) => state.join(),
    isRead: (index) => records[index]!.writes.size === 0,
    isLost: () => false,
    equivalent: () => undefined,
  };
}

function sayAnomaly(
  { index, text }: { readonly index: number; readonly text: string },
  records: Records<unknown, unknown>,
): string {
  return `${text}:\n  ${exchangeText(records[index]!.exchange)}`;
}

function sayCycle(cycle: readonly DependencyEdge[], records: Records<unknown, unknown>): string {
  const lines = cycle.map(
    ({ from, why }) => `  ${exchangeText(records[from]!.exchange)}\n    must come before the next, ${why}`,
  );
  return `transactions must each come before the next, and the last before the first:\n${lines.join('\n')}`;
}
