import type { Exchange } from './exchange.ts';

/** The views of a trial's peers at one moment, by name. Only peers that run and have called `show` are included. */
export type Views<View> = ReadonlyMap<string, View>;

/** The result of a check: true, false, or a sentence that says what is wrong. */
export type Holds = boolean | string;

/** A property that must hold in a trial. Made by `invariant`, `eventually`, `history` and the models of histories. */
export type Check<Call, Answer, View> = Invariant<View> | Liveness<Call, Answer, View> | HistoryCheck<Call, Answer>;

export interface Invariant<View> {
  readonly kind: 'invariant';
  readonly name: string;
  readonly holds: (views: Views<View>) => Holds;
}

export interface Liveness<Call, Answer, View> {
  readonly kind: 'eventually';
  readonly name: string;
  readonly holds: (views: Views<View>, exchanges: readonly Exchange<Call, Answer>[]) => Holds;
}

export interface HistoryCheck<Call, Answer> {
  readonly kind: 'history';
  readonly name: string;
  /** Returns one sentence for each violation. */
  readonly judge: (exchanges: readonly Exchange<Call, Answer>[]) => readonly string[];
}

/** Must hold after every event of a run. The run ends at the first event after which it does not. */
export function invariant<View>(name: string, holds: (views: Views<View>) => Holds): Invariant<View> {
  return { kind: 'invariant', name, holds };
}

/** Must become true after the last fault, within the quiet time of the trial (`quietMs`). */
export function eventually<Call, Answer, View>(
  name: string,
  holds: Liveness<Call, Answer, View>['holds'],
): Liveness<Call, Answer, View> {
  return { kind: 'eventually', name, holds };
}

/** Must hold for all calls of clients and their answers. */
export function history<Call, Answer>(
  name: string,
  judge: HistoryCheck<Call, Answer>['judge'],
): HistoryCheck<Call, Answer> {
  return { kind: 'history', name, judge };
}

/** The violation text of a failed check. Undefined if the check holds. */
export function breach(
  { kind, name }: { readonly kind: string; readonly name: string },
  holds: Holds,
): string | undefined {
  if (holds === true) return undefined;
  return holds === false ? `${kind} ${name}: it does not hold` : `${kind} ${name}: ${holds}`;
}
