import type { Attributes } from '../../foundation/component/index.ts';
import type { Store } from '../client/index.ts';
import { type LoopRules, nameAdvice, namePattern, type Output, problemOfDefinition } from './core/index.ts';

/** A feedback loop: measure, decide, act. */
export interface LoopDefinition<M, O extends Output, A extends Attributes> extends LoopRules<M, O, A> {
  /** Returns the input of `decide`. It fails if it takes longer than `everyMs` and 10 s; `signal` aborts then. */
  measure(context: {
    readonly store: Store<string, unknown>;
    readonly name: string;
    readonly signal: AbortSignal;
  }): M | PromiseLike<M>;
  /**
   * Brings an output to another system. It runs after the commit and after each takeover, so at least once. `token`
   * grows with each takeover: a receiver that refuses lower ones is safe from a former holder. `signal` aborts when
   * the output or the holder changes.
   */
  effect?(output: O, context: { readonly name: string; readonly token: number; readonly signal: AbortSignal }): unknown;
}

/** A checked definition, for `app.run` and `simulateLoops`. */
export interface Loop<M = unknown, O extends Output = Output, A extends Attributes = Attributes>
  extends LoopDefinition<M, O, A> {
  /** The name of the definition. A running loop keeps its state as long as this stays the same. */
  readonly type: string;
}

/**
 * Widens a single literal such as `'closed'`, so that `initial` alone does not decide which outputs exist. A union, as
 * in `initial: 'closed' as Valve`, stays.
 */
type Widened<O extends Output, All = O> = O extends unknown ? ([All] extends [O] ? Base<O> : O) : never;
type Base<O> = O extends string ? string : number;

/** Defines a loop. Throws a `TypeError` that names the field if the definition is invalid. */
export function loop<M, O extends Output, A extends Attributes = Record<never, never>>(
  type: string,
  definition: LoopDefinition<M, Widened<O>, A> & { readonly initial: O },
): Loop<M, Widened<O>, A> {
  if (typeof type !== 'string' || !namePattern.test(type))
    throw new TypeError(`Invalid loop: its name must have ${nameAdvice}.`);
  const problem = problemOfDefinition(definition);
  if (problem !== undefined) throw new TypeError(`Invalid loop ${type}: ${problem}.`);
  return { ...definition, type };
}
