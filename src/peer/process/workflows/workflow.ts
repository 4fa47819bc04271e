/** The definition of a workflow (docs/internals/workflows.md). */
import type { WorkflowKind } from '../../../management/httpApi/index.ts';
import type { RecordStore, RecordTransaction } from '../core/recordStore.ts';
import type { AppState } from './appState.ts';

/** Stands for all applications in a claim. */
export const wholeSystem = '(system)';

/** Returns the name of the application in which a workflow rehearses. It always has the claim on that. */
export function rehearsalNameOf(id: string): string {
  return `rehearsal-${id}`;
}

export function isRehearsalName(app: string): boolean {
  return /^rehearsal-[\da-f]{8}$/.test(app);
}

/** `Input` and `State` are stored as JSON. Secrets in them must be sealed. */
export interface Workflow<Input = unknown, State = unknown> {
  readonly kind: WorkflowKind;
  /** A peer runs only records of its own version. Raise it when steps, input or state change their meaning. */
  readonly version: number;
  /** Only an administrator may cancel it. */
  readonly isForAdmins?: true;
  /** Its messages have the output of programs, so they are only for those who may read logs. */
  readonly hasOutput?: true;
  /** Before its point of no return it fails after this long without an owner. Missing: it waits. */
  readonly breakMsMax?: number;
  /** Past that point it ends unfinished when a step has failed this often on one owner. Missing: it goes on trying. */
  readonly attemptsMax?: number;
  readonly steps: readonly Step<Input, State>[];
  /** Returns the application that it claims, or `wholeSystem`, and words such as `the restore of shop.cache`. */
  describe(input: Input): { readonly app: string; readonly title: string };
  /** Returns what is lacking although all steps have succeeded. The workflow then counts as failed. */
  shortfallOf?(state: Partial<State>): string | undefined;
  /**
   * Runs in the transaction that stores the workflow, and returns why it must not begin. Missing: it waits for the claim on
   * its application.
   */
  admit?(tx: RecordTransaction, state: AppState, input: Input): Promise<string | undefined>;
  /** Missing: any peer can own it. */
  canRunHere?(input: Input): boolean;
}

/** A step throws a sentence if it fails. Both functions may return additions to the state. */
export interface Step<Input, State> {
  /** Such as `reads the backups`. */
  readonly text: string;
  /** From its start on nothing is undone, and a step that fails is repeated. */
  readonly isPointOfNoReturn?: true;
  /** Other operations may change the application meanwhile. A step before one with the claim must check that it is free. */
  readonly hasNoClaim?: true;
  /** The work outside the records. It may run again, also on another peer. */
  run?(context: RunContext<Input, State>): Promise<Partial<State>> | Promise<void>;
  /** The changes of records, in the transaction that ends the step. So they happen exactly once. */
  commit?(tx: RecordTransaction, context: CommitContext<Input, State>): Promise<Partial<State>> | Promise<void>;
  /** Takes back all effects of the step, which may have run only in part. Any peer may call it. */
  undo?(tx: RecordTransaction, context: CommitContext<Input, State>): Promise<void>;
}

export interface CommitContext<Input, State> {
  readonly id: string;
  /** The requester. */
  readonly by: string;
  readonly input: Input;
  readonly state: Partial<State>;
  /** Shows the operator a sentence. A repeated one is shown once. */
  say(text: string): void;
}

export interface RunContext<Input, State> extends Omit<CommitContext<Input, State>, 'say'> {
  /** Aborts when this attempt ends: at a failure, a cancellation, the loss of the lease, or after the last step. */
  readonly signal: AbortSignal;
  say(text: string): Promise<void>;
  /** Stores additions to the state now. Throws unless this peer is still the owner. */
  save(state: Partial<State>): Promise<void>;
  /** Its transactions fail once this peer is no longer the owner. */
  readonly records: RecordStore;
  /** Throws once another peer may have taken over. */
  requireLease(): void;
}
