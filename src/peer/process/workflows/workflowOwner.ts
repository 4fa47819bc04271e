import { setTimeout as pause } from 'node:timers/promises';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordStore, RecordTransaction } from '../core/recordStore.ts';
import { leaseMs, leaseRenewalMs, stepRetryMs, stepRetryMsMax, writeRetryMs } from './limits.ts';
import type { RunContext, Workflow } from './workflow.ts';
import {
  commitContextOf,
  endWorkflow,
  shortened,
  stepOf,
  undoWorkflow,
  type WorkflowRecord,
  withMessages,
} from './workflowRecord.ts';

export interface WorkflowOwnerInit {
  readonly records: RecordStore;
  readonly workflow: Workflow;
  /** As this peer has written it when it took over. */
  readonly record: WorkflowRecord;
  /** When that write began, on the monotonic clock. */
  readonly takenMs: number;
  /** Called after each step, which may have changed applications or data. */
  onStep(): void;
}

/** Returns the next record; undefined if the workflow has ended. */
type Change = (tx: RecordTransaction, stored: WorkflowRecord) => Promise<WorkflowRecord | undefined>;

const { workflows, workflowLeases } = systemRecords;

/** Takes one workflow through its steps, for one term. OPS-9: each write checks that term. */
export class WorkflowOwner {
  readonly #init: WorkflowOwnerInit;
  readonly #over = new AbortController();
  #record: WorkflowRecord;
  /** On the monotonic clock. */
  #heldUntilMs: number;

  constructor(init: WorkflowOwnerInit) {
    this.#init = init;
    this.#record = init.record;
    this.#heldUntilMs = init.takenMs + leaseMs - leaseRenewalMs;
  }

  /** Resolves when the workflow has ended, or this peer is no longer its owner. */
  async run(): Promise<void> {
    const { signal } = this.#over;
    const renewal = setInterval(() => void this.#renew(), leaseRenewalMs).unref();

    for (let failures = 0; !signal.aborted; failures++) {
      const { index } = this.#record.step;
      const problem = await this.#attempt();
      if (problem === undefined) continue;
      if (this.#record.step.index > index) failures = 0;

      await this.#onFailure(problem, failures + 1).catch(() => undefined);
      const pauseMs = Math.min(stepRetryMsMax, stepRetryMs * 2 ** failures);
      await pause(pauseMs, undefined, { signal, ref: false }).catch(() => undefined);
    }

    clearInterval(renewal);
  }

  stop(): void {
    this.#over.abort(new Error('this peer no longer owns the operation'));
  }

  /** Returns the problem of a step that has failed. */
  async #attempt(): Promise<string | undefined> {
    const ended = new AbortController();
    const abort = (): void => ended.abort(this.#over.signal.reason);
    this.#over.signal.addEventListener('abort', abort);

    try {
      while (!ended.signal.aborted) await this.#takeStep(ended.signal);
      return undefined;
    } catch (error) {
      return ended.signal.aborted ? undefined : (error as Error).message;
    } finally {
      this.#over.signal.removeEventListener('abort', abort);
      abort();
    }
  }

  async #takeStep(signal: AbortSignal): Promise<void> {
    const { workflow, onStep } = this.#init;
    const { index } = this.#record.step;
    const step = workflow.steps[index]!;
    const result = await step.run?.(this.#contextOf(signal));

    await this.#write(async (tx, stored) => {
      // The reply to an earlier write was lost.
      if (stored.step.index !== index) return stored;

      const said: string[] = [];
      const ran = { ...stored, state: { ...stored.state, ...(result ?? {}) } };
      const committed = await step.commit?.(tx, commitContextOf(ran, said));
      const next = withMessages({ ...ran, state: { ...ran.state, ...(committed ?? {}) }, problem: undefined }, said);
      if (index + 1 < workflow.steps.length) return { ...next, step: stepOf(workflow, index + 1) };

      const problem = workflow.shortfallOf?.(next.state);
      await endWorkflow(tx, next, problem === undefined ? { state: 'done' } : { state: 'failed', problem });
      return undefined;
    }).finally(onStep);
  }

  async #onFailure(problem: string, attempts: number): Promise<void> {
    const { workflow, onStep } = this.#init;

    await this.#write(async (tx, stored) => {
      const { isPastReturn } = stored.step;
      if (isPastReturn && attempts < (workflow.attemptsMax ?? Infinity))
        return { ...stored, problem: shortened(problem) };

      const ending = { state: 'failed', problem } as const;
      await (isPastReturn ? endWorkflow(tx, stored, ending) : undoWorkflow(tx, workflow, stored, ending));
      return undefined;
    }).finally(onStep);
  }

  #contextOf(signal: AbortSignal): RunContext<unknown, unknown> {
    const { id, by, input, state, owner } = this.#record;
    const records = this.#init.records.fencedBy({ record: workflowLeases.at(id), term: owner!.term });

    return {
      id,
      by,
      input,
      state,
      signal,
      records,
      say: (text) => this.#write(async (_, stored) => withMessages(stored, [text])),
      save: (more) => this.#write(async (_, stored) => ({ ...stored, state: { ...stored.state, ...more } })),
      requireLease: () => this.#requireLease(),
    };
  }

  #requireLease(): void {
    if (performance.now() > this.#heldUntilMs) this.stop();
    this.#over.signal.throwIfAborted();
  }

  /** Repeats a write until it is confirmed. Throws if `change` does, or if this peer is no longer the owner. */
  async #write(change: Change): Promise<void> {
    for (; ; await pause(writeRetryMs, undefined, { ref: false })) {
      this.#requireLease();

      const written = await this.#transact(change);
      if (!written.ok) continue;

      // The reply to a message of an earlier step may arrive late.
      if (written.value === undefined) this.stop();
      else if (written.value.step.index >= this.#record.step.index) this.#record = written.value;

      return this.#requireLease();
    }
  }

  /** Also learns of a cancellation. */
  async #renew(): Promise<void> {
    const beganMs = performance.now();
    if (beganMs > this.#heldUntilMs) return this.stop();

    const renewed = await this.#transact(async (tx, stored) => {
      tx.put(workflowLeases.at(stored.id), stored.owner!, { expiresAfterMs: leaseMs });
      return { ...stored, aliveMs: Date.now() };
    });
    if (!renewed.ok) return;

    if (renewed.value === undefined) this.stop();
    else this.#heldUntilMs = Math.max(this.#heldUntilMs, beganMs + leaseMs - leaseRenewalMs);
  }

  /** The value is undefined if the workflow has ended, or has another owner. */
  #transact(change: Change) {
    const { id, owner } = this.#init.record;

    return this.#init.records.transact(async (tx) => {
      const stored = await tx.get(workflows.at(id));
      const next = stored?.owner?.term === owner!.term ? await change(tx, stored) : undefined;
      if (next !== undefined) tx.put(workflows.at(id), next);

      return next;
    });
  }
}
