import { assert } from '../../foundation/base/index.ts';
import { checkedStatesMax } from '../limits.ts';
import { type HistoryCheck, history } from '../trials/check.ts';
import { type Exchange, exchangesText, isAnswered } from '../trials/exchange.ts';
import { type Judge, searchLinearization } from './linearizationSearch.ts';

/** How a system must behave if its calls come one after the other. States and answers must be plain data. */
export interface SequentialModel<Call, Answer, State> {
  readonly initial: State;
  /** Returns the state after a call, and the answer that the call must get. */
  readonly apply: (state: State, call: Call) => { readonly next: State; readonly answer: Answer };
  /**
   * The key that a call is about. The calls of each key are checked separately. Default: all calls have the same key.
   */
  readonly key?: (call: Call) => string;
  /** Whether a call never changes the state. This speeds up the check of histories with many concurrent reads. */
  readonly isRead?: (call: Call) => boolean;
  /** Whether this answer says that nothing was done. Then the call is ignored. */
  readonly isRefusal?: (answer: Answer) => boolean;
}

/**
 * Checks that the answers of clients can be explained by calls that happen one after the other, each between its begin
 * and its end (Herlihy and Wing 1990). A call without an answer may have happened at any later time, or never.
 */
export function linearizable<Call, Answer, State>(
  model: SequentialModel<Call, Answer, State>,
): HistoryCheck<Call, Answer> {
  return history('linearizable', (exchanges) => {
    const sentences: string[] = [];
    for (const [key, ones] of byKey(model, exchanges)) {
      const spans = ones.map((one) => ({ ...one, mayNeverHappen: !isAnswered(one) }));
      const verdict = searchLinearization(spans, judgeOf(model, ones), checkedStatesMax);
      const subject = key === '' ? 'what clients saw' : `what clients saw of ${key}`;
      if (verdict !== 'holds') {
        const what = verdict === 'violated' ? 'can be in no order' : 'is too hard to judge';
        sentences.push(`${subject} ${what}:\n${exchangesText(ones)}`);
      }
    }
    return sentences;
  });
}

function byKey<Call, Answer, State>(
  { key, isRefusal }: SequentialModel<Call, Answer, State>,
  exchanges: readonly Exchange<Call, Answer>[],
): ReadonlyMap<string, Exchange<Call, Answer>[]> {
  const keys = new Map<string, Exchange<Call, Answer>[]>();
  for (const one of exchanges) {
    if (isAnswered(one) && isRefusal?.(one.answer as Answer)) continue;
    const name = key?.(one.call) ?? '';
    const list = keys.get(name);
    if (list === undefined) keys.set(name, [one]);
    else list.push(one);
  }
  return keys;
}

function judgeOf<Call, Answer, State>(
  { initial, apply, isRead }: SequentialModel<Call, Answer, State>,
  exchanges: readonly Exchange<Call, Answer>[],
): Judge<State> {
  return {
    initial,
    after: (state, index) => {
      const one = exchanges[index]!;
      const result = apply(state, one.call);
      return !isAnswered(one) || isSameData(one.answer, result.answer) ? result : undefined;
    },
    text: textOf,
    isRead: (index) => isRead?.(exchanges[index]!.call) === true,
    isLost: () => false,
    equivalent: (index) => JSON.stringify(exchanges[index]!.call),
  };
}

/**
 * A different text for each state. Anything but plain data is refused: every Map, for example, would have the same
 * text.
 */
function textOf(state: unknown): string {
  assertData(state);
  return typeof state === 'string' ? `"${state}` : (JSON.stringify(state) ?? '');
}

function assertData(value: unknown): void {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return;
  const prototype: unknown = Object.getPrototypeOf(value);
  const isData = prototype === Object.prototype || prototype === null;
  assert(isData, () => `states and answers must be data, and one holds a ${value.constructor.name}`);
}

/** Whether two values are the same data. A missing field equals one that is undefined. */
function isSameData(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return Object.is(a, b);

  assertData(a);
  assertData(b);

  const one = a as Readonly<Record<string, unknown>>;
  const other = b as Readonly<Record<string, unknown>>;
  for (const name in one) if (!isSameData(one[name], other[name])) return false;
  for (const name in other) if (other[name] !== undefined && one[name] === undefined) return false;
  return Array.isArray(a) === Array.isArray(b);
}
