import { failure, success } from '../../foundation/base/index.ts';
import {
  type AppHost,
  AppInstance,
  type ComponentRecord,
  componentKey,
  componentRecordIn,
  jsonIn,
  type LoopProgram,
  putJson,
} from '../../sdk/appSdk/core/index.ts';
import { seededRandom } from '../seededDraw.ts';
import { Actor, answerIn, type Subject } from './actor.ts';
import type { ChangeRecord } from './watchClients.ts';

const names = ['north', 'south', 'tank'];
const instances = 3;
const timeoutMs = 1_500;
/** Far shorter than in a real application, so that a run has many takeovers. */
const timing = { leaseMs: 1_200, pollMs: 150 };
const everyMs = 200;
const safe = 0;
const faultPauseMs = 900;
const stallMsMax = 3_000;
const holdPauseMs = 700;

/** The process of an instance. While it is stalled, its timers and replies wait. */
interface Process {
  readonly instance: AppInstance;
  readonly state: { resumeMs: number; isDead: boolean };
}

/**
 * Instances of an application that run loops, while they stall, die and close, and while an operator holds loops. Each
 * version of a loop's record must follow from the one before (APP-1, APP-2), and in the end all loops run (APP-3).
 */
export class LoopInstances extends Actor {
  readonly #changes: ChangeRecord;
  readonly #processes: Process[] = [];
  #ids = 0;
  /** The decisions of each loop when the faults had ended. */
  #decisionsAtEnd: readonly number[] | undefined;

  constructor(subject: Subject, seed: number, changes: ChangeRecord) {
    super(subject, seededRandom(seed, 0x3c6ef372));
    this.#changes = changes;
  }

  start(): void {
    this.isRunning = true;
    for (let i = 0; i < instances; i++) this.#processes.push(this.#startProcess());
    this.#injectFault();
    this.#toggleHold();
  }

  /** Resumes all loops. `then` gets true once each has made another decision. */
  readAll(then: (isDone: boolean) => void): void {
    const records = names.map((name) => this.#historyOf(name).at(-1));
    const decisions = records.map((record) => record?.decisions ?? 0);
    this.#decisionsAtEnd ??= decisions;
    for (const [i, name] of names.entries()) if (records[i]?.isHeld) this.#setHold(name, false);

    const isDone = decisions.every((count, i) => count > this.#decisionsAtEnd![i]! + 1);
    if (isDone) for (const { state } of this.#processes) state.isDead = true;
    then(isDone);
  }

  get takeovers(): number {
    return names.reduce((sum, name) => sum + (this.#historyOf(name).at(-1)?.token ?? 1) - 1, 0);
  }

  get violations(): readonly string[] {
    return names.flatMap((name) => {
      const history = this.#historyOf(name);
      const at = history.findIndex((record, i) => i > 0 && problemOf(history[i - 1]!, record) !== undefined);
      if (at < 0) return [];
      const before = history[at - 1]!;
      const after = history[at]!;
      return `${problemOf(before, after)}: ${name} went from ${JSON.stringify(before)} to ${JSON.stringify(after)}`;
    });
  }

  #historyOf(name: string): readonly ComponentRecord[] {
    const changes = this.#changes.all.get(componentKey(name)) ?? [];
    return changes.flatMap(({ value }) => (value && componentRecordIn(jsonIn(value))) ?? []);
  }

  #startProcess(): Process {
    const state = { resumeMs: 0, isDead: false };
    const whenAwake = (run: () => void): void => {
      const leftMs = state.resumeMs - this.subject.nowMs;
      if (leftMs > 0) this.subject.after(leftMs, () => whenAwake(run));
      else if (!state.isDead) run();
    };

    const host: AppHost = {
      nowMs: () => this.subject.nowMs,
      steadyMs: () => this.subject.nowMs,
      onError: () => {},
      uniqueText: () => String(++this.#ids),
      after: (delayMs, run) => {
        let isCancelled = false;
        this.subject.after(delayMs, () => whenAwake(() => isCancelled || run()));
        return () => void (isCancelled = true);
      },
      // A stall may begin between the decision to send a command and its arrival.
      call: (command, done) =>
        this.subject.after(this.random.fraction() * 40, () =>
          whenAwake(() => this.request(command, timeoutMs, everyMs, (answer) => whenAwake(() => done(answer)))),
        ),
    };

    const instance = new AppInstance(host, 'web', timing);
    instance.open();
    for (const name of names) instance.runLoop(name, this.#programOn(host));
    return { instance, state };
  }

  /** A loop that wants a new output in each pass, and whose measurement fails now and then. */
  #programOn(host: AppHost): LoopProgram {
    const act: LoopProgram['rules']['act'] = (output, { tx, name }) =>
      tx.put(`x${names.indexOf(name) * 2}-out`, output);
    return {
      type: 'counter',
      rules: { everyMs, initial: 1, safe, decide: (_, output) => Number(output) + 1, act },
      measure: (done) =>
        host.after(this.random.fraction() * everyMs, () =>
          done(this.random.chance(0.05) ? failure('noise') : success(1)),
        ),
    };
  }

  #injectFault(): void {
    this.pause(faultPauseMs, () => {
      const at = this.random.below(instances);
      const { instance, state } = this.#processes[at]!;
      const draw = this.random.fraction();
      if (draw < 0.6) state.resumeMs = this.subject.nowMs + this.random.fraction() * stallMsMax;
      else if (draw < 0.8) state.isDead = true;
      else instance.close(() => {});

      if (draw >= 0.6) this.#processes[at] = this.#startProcess();
      this.#injectFault();
    });
  }

  #toggleHold(): void {
    this.pause(holdPauseMs, () => {
      this.#setHold(this.random.pick(names), this.random.chance(0.4));
      this.#toggleHold();
    });
  }

  /** As `selfman hold` does, but with a single attempt. */
  #setHold(name: string, isHeld: boolean): void {
    const key = componentKey(name);
    this.subject.ask({ kind: 'get', key }, timeoutMs, (reply) => {
      const found = answerIn(reply);
      const record = found?.kind === 'value' ? componentRecordIn(jsonIn(found.value)) : undefined;
      if (found?.kind !== 'value' || record === undefined || record.isHeld === isHeld) return;
      const checks = [{ key, version: found.version }];
      const commands = [putJson(key, { ...record, isHeld })];
      this.subject.ask({ kind: 'transaction', checks, ranges: [], commands }, timeoutMs, () => {});
    });
  }
}

/** A write is a takeover, a change of the hold, or the next decision of the holder. */
function problemOf(before: ComponentRecord, after: ComponentRecord): string | undefined {
  const decisions = after.decisions - before.decisions;
  const isSameHolder = after.token === before.token && after.holder === before.holder;
  if (!isSameHolder) {
    const isTakeover = after.token === before.token + 1 && decisions === 0 && after.isHeld === before.isHeld;
    return isTakeover ? undefined : 'APP-1: a commit under an old token';
  }

  if (decisions === 0 && after.isHeld !== before.isHeld) return undefined;
  if (before.isHeld && !(after.isHeld && after.loop?.output === safe)) return 'APP-2: a commit against a hold';
  return decisions === 1 ? undefined : 'APP-1: a commit based on an old record';
}
