import { type Key, Random } from '../../../foundation/base/index.ts';
import type { Store } from '../../client/index.ts';
import { areGlobalsHidden, MemoryStore, Scheduler, testProcessName, VirtualProcess } from '../../virtualTime/index.ts';
import type { App } from '../app.ts';
import {
  CallError,
  callableKeyOf,
  callablePrefix,
  labelOf,
  RangeKeys,
  type Turn,
  textOfThrown,
} from '../core/index.ts';
import type { OnError } from '../errorLog.ts';
import { appFacade } from './appFacade.ts';
import { Deployment } from './deployment.ts';
import { Faults } from './faults.ts';
import { catchUpMsMax, catchUpStepMs, outsideWaitMsMax, timerRunsPerInstantMax } from './limits.ts';
import { RealIo } from './realIo.ts';
import type { SimulatedApp } from './simulatedApp.ts';
import type { Backend } from './simulatedClient.ts';
import { SimulatedInstance } from './simulatedInstance.ts';
import { causeOf, Trace } from './trace.ts';
import { waitingReceiversIn } from './undelivered.ts';

export interface SimulationInit {
  readonly seed: number;
  readonly hasFaults: boolean;
  readonly instances: number;
  readonly startMs: number;
  readonly onError: OnError | undefined;
}

const stalled =
  'The test waits for something that does not happen. Time passes only during its calls, its timeouts and app.advance.';
const fakeTimers = 'The test has turned on fake timers. A simulation has its own clock: use app.advance and startAt.';
const timeoutHint = 'Real I/O never completes in a simulation.';

/** One run of a test: its instances, its store and its virtual time. */
export class Simulation {
  readonly scheduler: Scheduler;
  readonly trace: Trace;
  readonly deployment: Deployment;
  readonly #init: SimulationInit;
  readonly #backend: Backend;
  readonly #caller: SimulatedInstance;
  readonly #realIo: RealIo;
  /** The last handler with each subject of `onError`. */
  readonly #turns = new Map<string, Turn>();
  /** How often each timer has run at the present time. */
  #timerRuns = { atMs: 0, counts: new Map<string, number>() };
  #failure: { readonly error: unknown } | undefined;

  constructor(init: SimulationInit) {
    const random = new Random(init.seed);
    const scheduler = new Scheduler(init.startMs);
    const faults = init.hasFaults ? new Faults(scheduler, random.fork()) : undefined;
    this.#init = init;
    this.scheduler = scheduler;
    this.trace = new Trace(scheduler);
    this.#realIo = new RealIo(scheduler);

    const backend: Backend = {
      process: new VirtualProcess('peer', scheduler, random.fork()),
      store: new MemoryStore(() => scheduler.nowMs),
      channels: new Map(),
      latencyMs: () => faults?.latencyMs() ?? 0,
    };
    this.#backend = backend;

    const onError = this.#onError.bind(this);
    const onHandler = this.#onHandler.bind(this);
    this.deployment = new Deployment(
      { scheduler, random, backend, trace: this.trace, faults, onHandler, onError },
      init.instances,
    );

    this.#caller = new SimulatedInstance(backend, {
      process: new VirtualProcess(testProcessName, scheduler, random.fork()),
      waitFor: (promise) => promise.finally(scheduler.beginWait()),
      onError: (error, subject) => onError(testProcessName, error, subject),
      onHandler,
      onCommit: () => undefined,
    });
  }

  get store(): Store<string, unknown> {
    return this.#caller.store;
  }

  /** Rejects with the first failure. */
  async run(test: (app: SimulatedApp) => unknown): Promise<void> {
    const runTest = async (caller: App): Promise<void> => {
      await test(appFacade(this, caller));
      await this.advance(0);
      await this.#checkDeliveries();
    };
    this.#caller.run(runTest).then(
      () => this.scheduler.end(),
      (error) => this.#fail(error),
    );

    await this.#drive().catch((error) => this.#fail(error));
    this.#realIo.close();

    // Any other failure may follow from this one.
    const [waiting] = this.#realIo.waiting;
    if (waiting !== undefined) throw this.#realIo.errorOf(waiting);
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  async advance(ms: number): Promise<void> {
    await this.#sleep(ms);
    await this.#catchUp();
  }

  /** A message to a type that no instance serves would wait for ever. */
  async #checkDeliveries(): Promise<void> {
    const receiver = waitingReceiversIn(this.#backend.store).find(({ type }) => !this.deployment.has(type));
    if (receiver === undefined) return;

    const subject = labelOf(receiver);
    const error = new Error(
      `A message to ${subject} was never delivered. Pass the type ${receiver.type} to app.serve.`,
    );
    if (this.#init.onError === undefined) throw error;

    await this.#init.onError(error, subject);
  }

  async #drive(): Promise<void> {
    const { scheduler } = this;
    const runEvents = (): Promise<void> => scheduler.run(() => this.#realIo.waiting.length === 0);

    for (await runEvents(); !scheduler.isOver; await runEvents()) {
      // The test may wait for an event that a fault has delayed.
      void this.#catchUp().catch(() => undefined);
      await runEvents();

      if (!scheduler.isOver && !(await scheduler.awaitWork(outsideWaitMsMax))) throw new Error(stalled);
    }
  }

  /** Waits for all that happens until then, including the events of that instant. */
  #sleep(ms: number): Promise<void> {
    const { scheduler } = this;
    const { process } = this.#caller;

    return scheduler.waitFor(new Promise((resolve) => process.after(ms, () => scheduler.atEndOfInstant(resolve))));
  }

  /** Waits for the timers that are due and for the messages, which faults may have delayed. */
  async #catchUp(): Promise<void> {
    if (!this.#init.hasFaults) return;

    const dueMs = this.scheduler.nowMs;
    const isPending = (): boolean => this.#backend.store.keysWith(callablePrefix).some((key) => isWork(key, dueMs));
    while (isPending() && !this.scheduler.isOver && this.scheduler.nowMs < dueMs + catchUpMsMax)
      await this.#sleep(catchUpStepMs);

    // Subscribers get the last events.
    if (!this.scheduler.isOver) await this.#sleep(catchUpStepMs);
  }

  #onHandler(turn: Turn): void {
    const subject = `${labelOf(turn.address)}, ${turn.invocation.handler}`;
    this.#turns.set(subject, turn);
    if (areGlobalsHidden()) this.#fail(new Error(fakeTimers));
    if (causeOf(turn) !== 'timer') return;

    const atMs = this.scheduler.elapsedMs;
    if (this.#timerRuns.atMs !== atMs) this.#timerRuns = { atMs, counts: new Map() };

    const runs = (this.#timerRuns.counts.get(subject) ?? 0) + 1;
    this.#timerRuns.counts.set(subject, runs);
    if (runs > timerRunsPerInstantMax)
      this.#fail(
        new Error(`Time cannot pass, because the timer ${subject} sets itself again at once. Give it a delay.`),
      );
  }

  #onError(process: string, error: unknown, subject: string): void {
    const turn = this.#turns.get(subject);
    const isTimeout = error instanceof CallError && error.kind === 'timeout';
    this.trace.note(process, `${subject} fails: ${textOfThrown(error)}${isTimeout ? ` ${timeoutHint}` : ''}`);

    if (isTimeout && this.#realIo.waiting.length > 0) return this.#fail(error);
    if (this.#init.onError !== undefined) return this.#report(this.#init.onError, error, subject);

    const reachesCaller = turn !== undefined && causeOf(turn) === 'call';
    const advice = 'No caller gets this error. If the test expects it, pass the option onError';
    if (!reachesCaller) this.#fail(new Error(`${subject} fails: ${textOfThrown(error)}\n${advice}.`, { cause: error }));
  }

  #report(onError: OnError, error: unknown, subject: string): void {
    (async () => onError(error, subject))().catch((thrown) => this.#fail(thrown));
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.scheduler.end();
  }
}

/** Whether a key is a message, or a timer that is due by that time. */
function isWork(key: Key, dueMs: number): boolean {
  const found = callableKeyOf(key);
  if (found?.part === 'due') return new RangeKeys(found.type, found.range).timeOfDue(key) <= dueMs;

  return found?.part === 'message';
}
