import type { Key } from '../../foundation/base/index.ts';
import { historyLinesMax } from '../limits.ts';

/** A client's operation on one key. Written values are unique strings, so that a read identifies the write it saw. */
export type Act =
  | { readonly kind: 'get' }
  | { readonly kind: 'put'; readonly value: string }
  /** The value expires after a time. It begins with `~`, which tells the checker that it may. */
  | { readonly kind: 'putExpiring'; readonly value: string; readonly afterMs: number }
  | { readonly kind: 'putIfAbsent'; readonly value: string }
  | { readonly kind: 'append'; readonly value: string }
  | { readonly kind: 'delete' }
  | { readonly kind: 'increment'; readonly by: number };

/** The answer: a value (undefined if there is none), whether something was done, or a number. */
export type Seen =
  | { readonly kind: 'value'; readonly value: string | undefined }
  | { readonly kind: 'done'; readonly isDone: boolean }
  | { readonly kind: 'number'; readonly value: number };

/**
 * One operation on one key. If its outcome is unknown, `seen` is undefined. Then it may have happened at any time from
 * `invokedMs` to `returnedMs` (infinity if there is no limit), or never.
 */
export interface Operation {
  readonly client: number;
  readonly key: Key;
  readonly act: Act;
  readonly invokedMs: number;
  returnedMs: number;
  seen: Seen | undefined;
  /** True if the client learned later that the operation was executed, although its answer was lost. */
  isExecuted: boolean;
}

/** All operations of clients and their answers, in the order in which the operations began. */
export class History {
  readonly #operations: Operation[] = [];

  get operations(): readonly Operation[] {
    return this.#operations;
  }

  begin(client: number, key: Key, act: Act, nowMs: number): Operation {
    const operation: Operation = {
      client,
      key,
      act,
      invokedMs: nowMs,
      returnedMs: Number.POSITIVE_INFINITY,
      seen: undefined,
      isExecuted: false,
    };
    this.#operations.push(operation);
    return operation;
  }

  /** Removes an operation that did not happen and never will. */
  forget(operation: Operation): void {
    const at = this.#operations.lastIndexOf(operation);
    if (at >= 0) this.#operations.splice(at, 1);
  }

  byKey(): Map<Key, Operation[]> {
    const keys = new Map<Key, Operation[]>();
    for (const operation of this.#operations) {
      const list = keys.get(operation.key);
      if (list === undefined) keys.set(operation.key, [operation]);
      else list.push(operation);
    }
    return keys;
  }
}

/** The value of a key. Undefined if it has none. */
export type KeyState = string | undefined;

/** Executes an act on a state. Returns the next state and the answer that the client must get. */
export function execute(state: KeyState, act: Act): { readonly next: KeyState; readonly seen: Seen } {
  switch (act.kind) {
    case 'get':
      return { next: state, seen: { kind: 'value', value: state } };
    case 'put':
    case 'putExpiring':
      return { next: act.value, seen: { kind: 'done', isDone: true } };
    case 'putIfAbsent':
      if (state !== undefined) return { next: state, seen: { kind: 'done', isDone: false } };
      return { next: act.value, seen: { kind: 'done', isDone: true } };
    case 'append': {
      const next = (state ?? '') + act.value;
      return { next, seen: { kind: 'number', value: next.length } };
    }
    case 'delete':
      return { next: undefined, seen: { kind: 'number', value: state === undefined ? 0 : 1 } };
    case 'increment': {
      const sum = Number(state ?? '0') + act.by;
      return { next: String(sum), seen: { kind: 'number', value: sum } };
    }
  }
}

/** Whether the value may expire at any moment. An expired value never comes back. */
export function mayExpire(state: KeyState): boolean {
  return state?.startsWith('~') === true;
}

export function isSame(a: Seen, b: Seen): boolean {
  if (a.kind === 'done') return b.kind === 'done' && a.isDone === b.isDone;
  return a.kind === b.kind && a.value === (b as { value: unknown }).value;
}

export function actText(key: Key, act: Act): string {
  const argument = 'value' in act ? ` ${act.value}` : 'by' in act ? ` ${act.by}` : '';
  return `${act.kind} ${key}${argument}`;
}

/** One readable line: the time span, the client, the act, the key and the answer. */
export function describe(operation: Operation): string {
  const { client, key, act, invokedMs, returnedMs, seen, isExecuted } = operation;
  const span = `${invokedMs.toFixed(1)} .. ${returnedMs.toFixed(1)}`;
  const outcome = seen === undefined ? (isExecuted ? 'executed, answer unseen' : 'unknown') : JSON.stringify(seen);
  return `${span}  client ${client}  ${actText(key, act)}  ${outcome}`;
}

/** Cuts the text of a violation after `historyLinesMax` lines. */
export function shortened(text: string): string {
  const lines = text.split('\n');
  return lines.length <= historyLinesMax ? text : [...lines.slice(0, historyLinesMax), '  ...'].join('\n');
}
