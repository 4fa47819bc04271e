import { failure, type Result } from '../../../foundation/base/index.ts';
import { component, System } from '../../../foundation/component/index.ts';
import type { AppHost } from './appHost.ts';
import type { LoopRules } from './definition.ts';
import { measureMsMin, retryMs } from './limits.ts';
import { initialState, LoopPasses, type Pass } from './loopPass.ts';
import { type ComponentRecord, decisionKey, instanceOf, type Output, putJson } from './records.ts';
import type { RecordView } from './recordView.ts';
import type { Runner, RunnerHost } from './runner.ts';
import { schedulerOf } from './savedState.ts';

/** Starts work of the program. `done` gets its result, or the text of its exception. Returns a function that aborts it. */
type Task<T> = (done: (result: Result<T, string>) => void) => () => void;

/** A loop as an instance runs it: its rules, and its asynchronous parts as callbacks. */
export interface LoopProgram {
  /** The name of the definition. */
  readonly type: string;
  readonly rules: LoopRules;
  readonly measure: Task<unknown>;
  readonly effect?: ((output: Output, token: number) => Task<unknown>) | undefined;
}

interface EffectRun {
  readonly output: Output;
  abort: () => void;
  isRunning: boolean;
  /** Set from a failure until a retry has succeeded. */
  problem: string | undefined;
}

/** Runs one loop: measures in each period, and commits the steps that follow. */
export class LoopRunner implements Runner {
  readonly token: number;
  readonly #name: string;
  readonly #program: LoopProgram;
  readonly #host: AppHost;
  readonly #owner: RunnerHost;
  readonly #passes: LoopPasses;
  /** Cancels the timer or the measurement that the loop waits for. */
  #cancel: () => void = () => {};
  #effect: EffectRun | undefined;
  #wasHeld = false;
  #isBusy = false;
  #isStopped = false;

  constructor(name: string, program: LoopProgram, token: number, host: AppHost, owner: RunnerHost) {
    this.#name = name;
    this.#program = program;
    this.token = token;
    this.#host = host;
    this.#owner = owner;
    this.#passes = new LoopPasses(name, program.rules, (step, thrown) => host.onError(`${name}, ${step}`, thrown));
    this.#cancel = host.after(0, () => this.#tick());
  }

  onRecord({ isHeld, loop }: ComponentRecord): void {
    if (this.#isStopped) return;

    if (loop?.isApplied && this.#effect?.output !== loop.output) this.#startEffect(loop.output);
    // A hold and its end do not wait for the next period.
    if (isHeld === this.#wasHeld || this.#isBusy) return;

    this.#wasHeld = isHeld;
    this.#cancel();
    this.#cancel = this.#host.after(0, () => this.#tick());
  }

  /** A loop appears as a component that has its attributes. */
  reflect(view: RecordView): System {
    const { type, rules } = this.#program;
    const system = new System({ scheduler: schedulerOf(this.#host) });
    const definition = component(type, { attributes: rules.attributes ?? {}, setup: () => {} });
    const handle = system.create(definition, undefined, { name: this.#name });
    for (const [name, { initial }] of Object.entries(definition.attributes))
      handle.attributes[name]!.set(view.attributeOf(this.#name, name) ?? initial);
    handle.start();
    return system;
  }

  finish(done: () => void): void {
    this.stop();
    done();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
    this.#effect?.abort();
  }

  #startEffect(output: Output): void {
    const { effect } = this.#program;
    if (effect === undefined) return;

    this.#effect?.abort();
    const problem = this.#effect?.output === output ? this.#effect.problem : undefined;
    const run: EffectRun = { output, abort: () => {}, isRunning: true, problem };
    this.#effect = run;

    run.abort = effect(
      output,
      this.token,
    )((result) => {
      run.isRunning = false;
      run.problem = result.ok ? undefined : `effect failed: ${result.error}`;
    });
  }

  #tick(): void {
    const beganMs = this.#host.steadyMs();
    const record = this.#owner.current()?.record;
    if (record === undefined) return this.#retry();

    if (this.#effect?.problem !== undefined && !this.#effect.isRunning) this.#startEffect(this.#effect.output);
    if (record.isHeld) return this.#finish('held', beganMs);

    const limitMs = Math.max(measureMsMin, this.#program.rules.everyMs);
    let isOver = false;
    const end = (measured: Result<unknown, string>): void => {
      if (isOver) return;
      this.#cancel();
      this.#finish(measured, beganMs);
    };

    const cancelTimer = this.#host.after(limitMs, () => end(failure(`measure took more than ${limitMs} ms`)));
    const abort = this.#program.measure((result) =>
      end(result.ok ? result : failure(`measure failed: ${result.error}`)),
    );

    this.#cancel = () => {
      isOver = true;
      cancelTimer();
      abort();
    };
  }

  #finish(measured: Pass['measured'], beganMs: number): void {
    const current = this.#owner.current();
    if (current === undefined) return this.#retry();

    const { view, record } = current;
    const effectProblem = this.#effect?.problem;
    const step = this.#passes.next({
      nowMs: this.#host.nowMs(),
      token: this.token,
      state: record.loop ?? initialState(this.#program.rules),
      decisions: record.decisions,
      measured: record.isHeld ? 'held' : effectProblem === undefined ? measured : failure(effectProblem),
      attribute: (name) => view.attributeOf(this.#name, name),
    });
    if (step === undefined) return this.#wait(beganMs);

    const decision = { ...step.decision, by: instanceOf(record.holder) };
    const writes = [...step.writes, putJson(decisionKey(this.#name, decision.number), decision)];
    this.#isBusy = true;
    this.#owner.commit({ ...record, decisions: decision.number, loop: step.state }, writes, (isCommitted) => {
      this.#isBusy = false;
      if (isCommitted) this.#wait(beganMs);
      else this.#retry();
    });
  }

  #retry(): void {
    this.#wait(this.#host.steadyMs(), Math.min(retryMs, this.#program.rules.everyMs));
  }

  #wait(beganMs: number, everyMs = this.#program.rules.everyMs): void {
    if (this.#isStopped) return;
    const leftMs = Math.min(everyMs, Math.max(0, beganMs + everyMs - this.#host.steadyMs()));
    this.#cancel = this.#host.after(leftMs, () => this.#tick());
  }
}
