import { idOfRecord, isDataSet, pendingReversalOf, withFailedRestore } from '../../../apps/hosting/index.ts';
import type { OperationReport, WorkflowKind } from '../../../management/httpApi/index.ts';
import { type ManagerRecord, systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { endedKeptMs, endedWorkflowsMax, messageLengthMax, messagesMax } from './limits.ts';
import type { CommitContext, Workflow } from './workflow.ts';

/** A workflow in progress. While this record exists, it has the claim on its application, unless its step says otherwise. */
export interface WorkflowRecord {
  readonly id: string;
  readonly kind: WorkflowKind;
  readonly version: number;
  readonly app: string;
  readonly title: string;
  readonly by: string;
  /** Milliseconds since 1970: its start, and when it last had an owner. */
  readonly beganMs: number;
  readonly aliveMs: number;
  readonly input: unknown;
  readonly state: object;
  /** With its text, a peer can show a workflow that it cannot run. */
  readonly step: {
    readonly index: number;
    readonly text: string;
    readonly isPastReturn: boolean;
    readonly hasNoClaim?: true | undefined;
  };
  /** Each takeover raises the term. Missing before the first one. */
  readonly owner?: ManagerRecord;
  /** Why its step is repeated. */
  readonly problem?: string | undefined;
  readonly messages: readonly string[];
}

/** The end of a workflow. `problem` is missing only after a success. */
export interface Ending {
  readonly state: 'done' | 'failed' | 'cancelled';
  readonly problem?: string;
}

const { workflows, workflowLeases, endedWorkflows } = systemRecords;

export function stepOf({ steps }: Workflow, index: number): WorkflowRecord['step'] {
  const isPastReturn = steps.slice(0, index + 1).some(({ isPointOfNoReturn }) => isPointOfNoReturn);
  const { text, hasNoClaim } = steps[index]!;

  return { index, text, isPastReturn, hasNoClaim };
}

export function reportOfWorkflow(record: WorkflowRecord): OperationReport {
  const { id, kind, app, title, by, beganMs, step, owner, problem, messages } = record;
  const progress = { step: step.text, peer: owner?.peer, problem, isPastReturn: step.isPastReturn || undefined };

  return { id, kind, app, title, by, beganMs, state: 'running', ...progress, messages };
}

export function withMessages(record: WorkflowRecord, texts: readonly string[]): WorkflowRecord {
  const all = new Set([...record.messages, ...texts.map(shortened)]);

  return { ...record, messages: [...all].slice(0, messagesMax) };
}

export function shortened(text: string): string {
  return text.length > messageLengthMax ? `${text.slice(0, messageLengthMax)}…` : text;
}

/** `said` collects the sentences, because a transaction may be repeated. */
export function commitContextOf(record: WorkflowRecord, said: string[]): CommitContext<unknown, unknown> {
  const { id, by, input, state } = record;

  return { id, by, input, state, say: (text) => void said.push(text) };
}

/** OPS-8: takes back the steps that have begun, and ends the workflow, in one transaction. */
export async function undoWorkflow(
  tx: RecordTransaction,
  { steps }: Workflow,
  record: WorkflowRecord,
  ending: Ending,
): Promise<void> {
  const said: string[] = [];
  for (const step of steps.slice(0, record.step.index + 1).toReversed())
    await step.undo?.(tx, commitContextOf(record, said));

  await endWorkflow(tx, withMessages(record, said), ending);
}

/** Keeps only its report, which has neither input nor state. */
export async function endWorkflow(tx: RecordTransaction, record: WorkflowRecord, ending: Ending): Promise<void> {
  const { id, kind, app, title, by, beganMs, messages } = record;
  const problem = ending.problem && shortened(ending.problem);
  const isPastReturn = (ending.state !== 'done' && record.step.isPastReturn) || undefined;
  const report = { id, kind, app, title, by, beganMs, messages, state: ending.state, problem, isPastReturn };

  const earlier = [...(await tx.list(endedWorkflows)).values()].sort((a, b) => b.beganMs! - a.beganMs!);
  for (const old of earlier.slice(endedWorkflowsMax - 1)) tx.delete(endedWorkflows.at(old.id));

  if (problem !== undefined) await failRestoresOf(tx, id, problem);

  tx.delete(workflows.at(id));
  tx.delete(workflowLeases.at(id));
  tx.put(endedWorkflows.at(id), report, { expiresAfterMs: endedKeptMs });
}

/** OPS-2: the restores that a workflow has begun end with it. Files that are being put in place stay. */
async function failRestoresOf(tx: RecordTransaction, id: string, problem: string): Promise<void> {
  for (const set of [...(await tx.list(systemRecords.data)).values()].filter(isDataSet)) {
    const isRunning = set.kind === 'database' ? set.restore?.outcome === undefined : set.restore?.phase === 'fetching';
    if (isRunning && set.restore?.workflow === id)
      tx.put(systemRecords.data.at(idOfRecord(set)), withFailedRestore(set, problem));

    if (set.kind === 'volume' && pendingReversalOf(set)?.workflow === id)
      tx.put(systemRecords.data.at(idOfRecord(set)), { ...set, reversal: { ...set.reversal!, state: 'failed' } });
  }
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    workflows: WorkflowRecord;
    workflowLeases: ManagerRecord;
    endedWorkflows: OperationReport;
  }
}
