import { randomBytes } from 'node:crypto';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import { abandonedMidway, type OperationReport } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { readAppState } from './appState.ts';
import { waitProblemOf } from './claims.ts';
import { leaseMs, ownersMax, workflowSweepMs, workflowsMax } from './limits.ts';
import type { Workflow } from './workflow.ts';
import { WorkflowOwner } from './workflowOwner.ts';
import { endWorkflow, reportOfWorkflow, stepOf, undoWorkflow, type WorkflowRecord } from './workflowRecord.ts';

export interface WorkflowsInit {
  readonly peer: string;
  readonly root: Pick<Root, 'records' | 'state'>;
  readonly all: readonly Workflow[];
  /** Makes this peer read the records of applications and data at once. */
  changed(): void;
}

export interface Cancellation {
  /** The requester. */
  readonly by: string;
  readonly isAdmin: boolean;
  /** Past its point of no return it ends where it is. */
  readonly mayAbandon: boolean;
}

const { workflows, workflowLeases, endedWorkflows } = systemRecords;
const idBytes = 4;

/** Begins and cancels workflows, and lets this peer take over those without an owner. */
export class Workflows {
  readonly #init: WorkflowsInit;
  readonly #owners = new Map<string, WorkflowOwner>();
  #timer: NodeJS.Timeout | undefined;
  #isSweeping = false;

  constructor(init: WorkflowsInit) {
    this.#init = init;
  }

  get kinds(): readonly Workflow['kind'][] {
    return this.#init.all.map(({ kind }) => kind);
  }

  /** Leaves out the messages of a workflow that only administrators may begin: they name keys and repositories. */
  withoutDetails(report: OperationReport): OperationReport {
    const isForAdmins = this.#init.all.some((one) => one.kind === report.kind && one.isForAdmins);
    const problem = report.problem && `an administrator sees the cause with selfman operations follow ${report.id}`;

    return isForAdmins ? { ...report, messages: undefined, problem } : report;
  }

  withoutOutput(report: OperationReport): OperationReport {
    const hasOutput = this.#init.all.some((one) => one.kind === report.kind && one.hasOutput);

    return hasOutput ? { ...report, messages: undefined } : report;
  }

  /** Lets this peer own workflows. */
  start(): void {
    this.#timer = setInterval(() => void this.#sweep(), workflowSweepMs).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    for (const owner of this.#owners.values()) owner.stop();
  }

  /** Stores a workflow, unless another operation has the claim on its application. Returns its id. */
  async begin<Input, State>(
    workflow: Workflow<Input, State>,
    input: Input,
    by: string,
  ): Promise<Result<string, string>> {
    const { root } = this.#init;
    if (!(await reachesLevel(root, levelFor.workflows)))
      return failure('some peers run an earlier version. Upgrade them first');

    const { kind, version } = workflow;
    const id = randomBytes(idBytes).toString('hex');
    const nowMs = Date.now();
    const start = { beganMs: nowMs, aliveMs: nowMs, state: {}, step: stepOf(workflow, 0), messages: [] };
    const record: WorkflowRecord = { id, kind, version, ...workflow.describe(input), by, input, ...start };

    const stored = await root.records.transact((tx) => addWorkflow(tx, workflow as Workflow, record));
    const begun = stored.ok ? stored.value : stored;
    if (begun.ok) void this.#takeOver(id);

    return begun;
  }

  /** Returns undefined if there is no such workflow. */
  async read(id: string): Promise<Result<OperationReport | undefined, string>> {
    const { records } = this.#init.root;
    const active = await records.get(workflows.at(id));
    if (!active.ok) return active;

    return active.value ? success(reportOfWorkflow(active.value)) : records.get(endedWorkflows.at(id));
  }

  /** It needs no owner, so it never waits for one. An owner learns of it at its next write. */
  async cancel(tx: RecordTransaction, record: WorkflowRecord, request: Cancellation): Promise<string | undefined> {
    const { by, isAdmin, mayAbandon } = request;
    const workflow = this.#workflowOf(record);
    if (workflow === undefined) return 'this peer has another version than that operation. Ask another peer';
    if (workflow.isForAdmins && !isAdmin) return `only an administrator may do this to ${record.title}`;

    if (!record.step.isPastReturn)
      await undoWorkflow(tx, workflow, record, { state: 'cancelled', problem: `${by} cancelled it` });
    else if (mayAbandon) await endWorkflow(tx, record, { state: 'failed', problem: `${by} ${abandonedMidway}` });
    else return pastReturnText(reportOfWorkflow(record));

    return undefined;
  }

  #workflowOf({ kind, version }: WorkflowRecord): Workflow | undefined {
    return this.#init.all.find((one) => one.kind === kind && one.version === version);
  }

  async #sweep(): Promise<void> {
    if (this.#isSweeping) return;

    this.#isSweeping = true;
    const { root } = this.#init;
    const found =
      (await root.state()).versions.level < levelFor.workflows ? undefined : await root.records.list(workflows);
    for (const id of found?.ok ? found.value.keys() : []) if (!this.#owners.has(id)) await this.#takeOver(id);
    this.#isSweeping = false;
  }

  async #takeOver(id: string): Promise<void> {
    if (this.#timer === undefined) return;

    const { root, changed } = this.#init;
    const takenMs = performance.now();
    const taken = await root.records.transact((tx) => this.#acquire(tx, id));
    if (!taken.ok || taken.value === undefined || this.#timer === undefined) return;

    const record = taken.value;
    const workflow = this.#workflowOf(record)!;
    const owner = new WorkflowOwner({ records: root.records, workflow, record, takenMs, onStep: changed });
    this.#owners.get(id)?.stop();
    this.#owners.set(id, owner);

    void owner.run().then(() => this.#owners.get(id) === owner && this.#owners.delete(id));
  }

  /** Returns the record if this peer becomes its owner. */
  async #acquire(tx: RecordTransaction, id: string): Promise<WorkflowRecord | undefined> {
    const [record, lease] = await Promise.all([tx.get(workflows.at(id)), tx.get(workflowLeases.at(id))]);
    const workflow = record && this.#workflowOf(record);
    if (record === undefined || workflow === undefined || lease !== undefined) return undefined;

    const problem = record.step.isPastReturn ? undefined : reasonToGiveUp(workflow, record);
    if (problem !== undefined) await undoWorkflow(tx, workflow, record, { state: 'failed', problem });
    if (problem !== undefined || workflow.canRunHere?.(record.input) === false) return undefined;

    const term = (record.owner?.term ?? 0) + 1;
    const owned = { ...record, owner: { peer: this.#init.peer, term }, aliveMs: Date.now() };
    tx.put(workflows.at(id), owned);
    tx.put(workflowLeases.at(id), owned.owner, { expiresAfterMs: leaseMs });

    return owned;
  }
}

/** Returns why an operation cannot be cancelled any more, and the way out. */
export function pastReturnText({ id, title, step }: OperationReport): string {
  const ways = `Wait for it with selfman operations follow ${id}, or leave its data incomplete with selfman operations cancel ${id} --abandon`;

  return `${title} ${step}, which cannot be undone. ${ways}`;
}

async function addWorkflow(
  tx: RecordTransaction,
  { admit }: Workflow,
  record: WorkflowRecord,
): Promise<Result<string, string>> {
  const [state, all] = await Promise.all([readAppState(tx, record.app), tx.list(workflows)]);
  if (all.size >= workflowsMax) return failure(`${workflowsMax} operations run already. See selfman operations`);

  const problem = admit === undefined ? waitProblemOf(state, 'data') : await admit(tx, state, record.input);
  if (problem !== undefined) return failure(problem);

  tx.put(workflows.at(record.id), record);
  return success(record.id);
}

function reasonToGiveUp({ breakMsMax = Infinity }: Workflow, { aliveMs, owner }: WorkflowRecord): string | undefined {
  if (Date.now() - aliveMs > breakMsMax) return `no peer could work on it for more than ${breakMsMax / 1_000} s`;

  return (owner?.term ?? 0) >= ownersMax ? `it was interrupted ${ownersMax} times` : undefined;
}
