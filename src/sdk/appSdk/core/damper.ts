import { leftUntil } from '../../../foundation/base/index.ts';
import {
  adviceMs,
  backoffFactor,
  cooldownLeftMs,
  isLasting,
  isOscillating,
  isReversal,
} from '../../../foundation/control/index.ts';
import type { LoopRules } from './definition.ts';
import type { LoopState, Output } from './records.ts';

/** `wait`: nothing happens yet. `oscillates`: the change is not made, and the loop only advises from now on. */
export type Verdict = { readonly kind: 'wait' } | { readonly kind: 'change' | 'oscillates'; readonly state: LoopState };

/** Applies the damping of one loop. Only its count of samples is not in the stored state: losing it delays a change. */
export class Damper {
  readonly #rules: Pick<LoopRules, 'damping' | 'safe'>;
  #direction: Output | undefined;
  #samples = 0;

  constructor(rules: Pick<LoopRules, 'damping' | 'safe'>) {
    this.#rules = rules;
  }

  /** Counts a measurement. Returns whether enough consecutive ones call for a change in this direction. */
  count(output: Output, wanted: Output): boolean {
    const direction = wanted === output ? undefined : directionOf(output, wanted);
    this.#samples = direction === this.#direction ? this.#samples + 1 : 1;
    this.#direction = direction;
    return direction !== undefined && isLasting(this.#samples, this.#rules.damping?.samples ?? 1);
  }

  /** Starts counting again, after a pass without a measurement or with a change. */
  reset(): void {
    this.#direction = undefined;
  }

  judge(state: LoopState, wanted: Output, nowMs: number): Verdict {
    const { cooldownMs = 0, reversalMs = 0 } = this.#rules.damping ?? {};
    const { output, previous, changedMs } = state;
    const isSafe = wanted === this.#rules.safe;
    const isDue = this.count(output, wanted) && cooldownLeftIn(state, nowMs) === 0;
    if (wanted === output || !(isSafe || isDue)) return { kind: 'wait' };

    const isOpposite = !isSafe && previous !== output && directionOf(output, wanted) === directionOf(output, previous);
    const reversalsMs = state.reversalsMs.filter((atMs) => Math.abs(nowMs - atMs) < adviceMs);
    if (isReversal(nowMs, isOpposite ? changedMs : undefined, reversalMs)) reversalsMs.push(nowMs);
    this.reset();
    if (isOscillating(reversalsMs.length))
      return { kind: 'oscillates', state: { ...state, reversalsMs: [], advisesUntilMs: nowMs + adviceMs } };

    const damping = { changedMs: nowMs, cooldownMs: cooldownMs * backoffFactor(reversalsMs.length), reversalsMs };
    return { kind: 'change', state: { ...state, ...damping, output: wanted, previous: output } };
  }
}

/** The clock of an earlier holder may have been ahead. That delays a change by at most one more cooldown. */
export function cooldownLeftIn({ changedMs, cooldownMs }: LoopState, nowMs: number): number {
  return cooldownLeftMs(Math.abs(nowMs - changedMs), cooldownMs);
}

function directionOf(from: Output, to: Output): Output {
  return typeof from === 'number' && typeof to === 'number' ? Math.sign(to - from) : to;
}

/** Returns how long a loop that has oscillated still only advises. */
export function adviceLeftIn({ advisesUntilMs }: LoopState, nowMs: number): number {
  return leftUntil(advisesUntilMs, nowMs, adviceMs);
}
