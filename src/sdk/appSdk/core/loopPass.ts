import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { SimpleCommand } from '../../../store/command/index.ts';
import { adviceLeftIn, Damper } from './damper.ts';
import type { LoopRules } from './definition.ts';
import { shown } from './fieldChecks.ts';
import { figuresMax } from './limits.ts';
import { isOutput, type LoopDecision, type LoopState, type Output, printable } from './records.ts';
import { Writes } from './writes.ts';

/** The input of one pass of a loop. */
export interface Pass {
  readonly nowMs: number;
  readonly token: number;
  readonly state: LoopState;
  /** The number of decisions so far. */
  readonly decisions: number;
  /** The measurement, or why there is none. A loop that is held does not measure. */
  readonly measured: Result<unknown, string> | 'held';
  /** Returns the stored value of an attribute; undefined if it was never set. */
  attribute(name: string): unknown;
}

/** The result of a pass, to be committed as a whole. */
export interface Step {
  readonly state: LoopState;
  readonly decision: Omit<LoopDecision, 'by'>;
  readonly writes: readonly SimpleCommand[];
}

interface Plan {
  readonly state: LoopState;
  readonly kind: LoopDecision['state'];
  readonly reason: string;
}

export function initialState({ initial }: Pick<LoopRules, 'initial'>): LoopState {
  const damping = { previous: initial, changedMs: 0, cooldownMs: 0, reversalsMs: [], advisesUntilMs: 0 };
  return { output: initial, isApplied: false, ...damping, problem: '' };
}

/** The text of something that the code of a loop has thrown. */
export function textOfThrown(thrown: unknown): string {
  // The errors of the store are plain objects.
  const { message } = (thrown ?? {}) as { readonly message?: unknown };
  return typeof message === 'string' ? message : shown(thrown);
}

/** Turns the measurements of one loop into steps. It never throws: a failure of the loop's code is a step too. */
export class LoopPasses {
  readonly #name: string;
  readonly #rules: LoopRules;
  readonly #damper: Damper;
  readonly #onError: (step: string, thrown: unknown) => void;
  #advised: Output | undefined;

  constructor(name: string, rules: LoopRules, onError: (step: string, thrown: unknown) => void = () => {}) {
    this.#onError = onError;
    this.#name = name;
    this.#rules = rules;
    this.#damper = new Damper(rules);
  }

  /** Undefined if nothing is to be committed. */
  next(pass: Pass): Step | undefined {
    const plan = this.#plan(pass);
    const step = plan && this.#act(plan, pass);
    if (step === undefined || step.ok) return step?.value;

    const fallback = this.#fail(pass.state, step.error);
    const safeStep = fallback && this.#act(fallback, pass);
    if (safeStep === undefined || safeStep.ok) return safeStep?.value;

    // Not even the safe output can be applied, so only the problem is recorded.
    const state = { ...pass.state, problem: printable(step.error) };
    return pass.state.problem === '' ? this.#step({ state, kind: 'failed', reason: step.error }, pass, []) : undefined;
  }

  #plan(pass: Pass): Plan | undefined {
    const { state, measured, nowMs } = pass;
    if (measured === 'held') return this.#toSafe(state, 'done', 'the loop is held');

    const decided = measured.ok ? this.#decide(measured.value, pass) : measured;
    if (!decided.ok) return this.#fail(state, decided.error);

    const { wanted, figures } = decided.value;
    const sound = { ...state, problem: '' };
    const plan = adviceLeftIn(state, nowMs) > 0 ? this.#advise(sound, wanted) : this.#change(sound, wanted, nowMs);
    if (plan !== undefined) return { ...plan, reason: [plan.reason, ...figures].filter(Boolean).join(', ') };
    if (state.isApplied && state.problem === '') return undefined;
    return { state: sound, kind: 'done', reason: state.isApplied ? 'the loop works again' : 'the loop starts' };
  }

  #decide(measurement: unknown, pass: Pass): Result<{ wanted: Output; figures: readonly string[] }, string> {
    const settings: Record<string, unknown> = {};
    try {
      for (const [name, { type, initial }] of Object.entries(this.#rules.attributes ?? {})) {
        const accepted = type.accept(pass.attribute(name) ?? initial);
        if (!accepted.ok) return failure(`invalid attribute ${name}: ${accepted.error}`);
        settings[name] = accepted.value;
      }

      const wanted: unknown = this.#rules.decide(measurement, pass.state.output, settings);
      if (dropIfPromise(wanted)) return failure('decide must not be async. Use measure for work that takes time');
      if (!isOutput(wanted)) return failure(`decide returned ${shown(wanted)}, not a short string or a finite number`);
      return success({ wanted, figures: [...figuresOf(measurement), ...figuresOf(settings)] });
    } catch (thrown) {
      this.#onError('decide', thrown);
      return failure(`decide failed: ${textOfThrown(thrown)}`);
    }
  }

  #change(state: LoopState, wanted: Output, nowMs: number): Plan | undefined {
    this.#advised = undefined;
    const verdict = this.#damper.judge(state, wanted, nowMs);
    if (verdict.kind === 'wait') return undefined;
    if (verdict.kind === 'change') return { state: verdict.state, kind: 'done', reason: '' };

    const output = this.#rules.safe ?? state.output;
    return {
      state: { ...verdict.state, output },
      kind: 'advice',
      reason: 'it oscillates, and only advises for an hour',
    };
  }

  #advise(state: LoopState, wanted: Output): Plan | undefined {
    if (!this.#damper.count(state.output, wanted) || this.#advised !== undefined) return undefined;
    this.#advised = wanted;
    return { state, kind: 'advice', reason: `it would choose ${wanted}` };
  }

  /** A lasting problem is recorded once, whatever its later texts are. */
  #fail(state: LoopState, problem: string): Plan | undefined {
    const failed = { ...state, problem: printable(problem) };
    const plan = this.#toSafe(failed, 'failed', problem);
    return plan ?? (state.problem === '' ? { state: failed, kind: 'failed', reason: problem } : undefined);
  }

  #toSafe(state: LoopState, kind: Plan['kind'], reason: string): Plan | undefined {
    this.#damper.reset();
    const { safe } = this.#rules;
    if (safe === undefined || (state.output === safe && state.isApplied)) return undefined;
    // This is no decision of the loop, so the next change does not count as a reversal.
    return { state: { ...state, output: safe, previous: safe }, kind, reason };
  }

  #act(plan: Plan, pass: Pass): Result<Step, string> {
    const { output, isApplied } = plan.state;
    if (isApplied && output === pass.state.output) return success(this.#step(plan, pass, []));

    const tx = new Writes();
    try {
      const result: unknown = this.#rules.act(output, { tx, name: this.#name, token: pass.token });
      if (dropIfPromise(result)) return failure('act must not be async. Use effect for work that takes time');
    } catch (thrown) {
      this.#onError('act', thrown);
      return failure(`act failed: ${textOfThrown(thrown)}`);
    }

    return success(this.#step({ ...plan, state: { ...plan.state, isApplied: true } }, pass, tx.commands));
  }

  #step({ state, kind, reason }: Plan, pass: Pass, writes: Step['writes']): Step {
    const before = pass.state.output;
    const { output } = state;
    const name = this.#name;
    const change = output === before ? `stays ${output}` : `${before} -> ${output}`;
    const text = printable(`${name}: ${change}${reason && `, ${reason}`}`);
    const number = pass.decisions + 1;
    const decision = { name, number, atMs: pass.nowMs, state: kind, output, text };
    return { state, decision, writes };
  }
}

/** Returns whether the value is a promise. If so it ignores its rejection, which would end the program. */
function dropIfPromise(value: unknown): boolean {
  if (shown(value) !== 'a promise') return false;
  (value as { then(a: undefined, b: () => void): void }).then(undefined, () => {});
  return true;
}

/** The numbers, strings and booleans of a measurement, as `name value`. */
function figuresOf(value: unknown): readonly string[] {
  const entries = typeof value === 'object' && value !== null ? Object.entries(value) : [['measured', value]];
  return entries
    .filter(([, one]) => ['number', 'string', 'boolean'].includes(typeof one))
    .slice(0, figuresMax)
    .map(([name, one]) => `${name} ${typeof one === 'number' ? Math.round(one * 1e4) / 1e4 : one}`);
}
