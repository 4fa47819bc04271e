import type { Key } from '../foundation/base/index.ts';
import type { AdminRequest } from '../store/command/index.ts';
import { type Act, actText } from './checks/history.ts';
import { type Fault, faultText } from './faults/fault.ts';

/** A fault that begins at `atMs` and is undone `lastsMs` later. */
export interface FaultStep {
  readonly kind: 'fault';
  readonly atMs: number;
  readonly lastsMs: number;
  readonly fault: Fault;
}

/** A client sends an operation on one key through a peer. */
export interface CallStep {
  readonly kind: 'call';
  readonly atMs: number;
  readonly client: number;
  readonly key: Key;
  readonly act: Act;
  /** The peer that receives the operation. If it does not run, another running peer does. */
  readonly via: string;
}

/** The bank reads all its accounts. Then it moves money between two of them, given by number, in one transaction. */
export interface TransferStep {
  readonly kind: 'transfer';
  readonly atMs: number;
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}

/** An operator requests a cell border at a key. */
export interface SplitStep {
  readonly kind: 'split';
  readonly atMs: number;
  readonly at: Key;
}

/** An operator requests that no cell begins at a key. */
export interface MergeStep {
  readonly kind: 'merge';
  readonly atMs: number;
  readonly at: Key;
}

/** An operator sends an admin request to the leader of the cell that holds a key. */
export interface ArrangeStep {
  readonly kind: 'arrange';
  readonly atMs: number;
  readonly at: Key;
  readonly wish: AdminRequest;
}

/** A client sends a call to a peer of a trial. */
export interface AskStep<Call> {
  readonly kind: 'ask';
  readonly atMs: number;
  readonly client: number;
  readonly call: Call;
  /** The peer that receives the call. If it does not run, the step is skipped. */
  readonly via: string;
}

/** A running peer of a trial is changed. */
export interface ChangeStep {
  readonly kind: 'change';
  readonly atMs: number;
  /** The name of one of the trial's `changes`. */
  readonly change: string;
  /** The peer to change. If it does not run, the step is skipped. */
  readonly peer: string;
}

/** One step of a run: a fault, a client operation or an admin request, at a given time. */
export type Step = FaultStep | CallStep | TransferStep | SplitStep | MergeStep | ArrangeStep;

/** A run as a list of steps. It can be replayed, edited, shrunk and saved. */
export interface Script {
  readonly scenario: string;
  /** Decides everything that the steps leave open: the network, the disks, the order of simultaneous events. */
  readonly seed: number;
  readonly peers: number;
  readonly reads: 'lease' | 'quorum';
  /** In order of time. */
  readonly steps: readonly Step[];
}

/** A trial run as a list of steps. Calls must be plain data, or the script cannot be saved to a file. */
export interface TrialScript<Call> {
  readonly trial: string;
  readonly seed: number;
  readonly peers: number;
  readonly steps: readonly TrialStep<Call>[];
}

/** One step of a trial: a fault, a call, or a change of a running peer. */
export type TrialStep<Call> = FaultStep | AskStep<Call> | ChangeStep;

/** A step as one readable line. */
export function stepText(step: Step | TrialStep<unknown>): string {
  return `${step.atMs.toFixed(3).padStart(11)}  ${actionText(step)}`;
}

function actionText(step: Step | TrialStep<unknown>): string {
  switch (step.kind) {
    case 'fault':
      return `fault     ${faultText(step.fault)} for ${step.lastsMs} ms`;
    case 'call':
      return `client-${step.client}  ${actText(step.key, step.act)} through ${step.via}`;
    case 'ask':
      return `client-${step.client}  ${JSON.stringify(step.call)} through ${step.via}`;
    case 'change':
      return `change    ${step.change} at ${step.peer}`;
    case 'split':
      return `operator  border at ${step.at}`;
    case 'merge':
      return `operator  no border at ${step.at}`;
    case 'arrange':
      return `operator  ${JSON.stringify(step.wish)} at ${step.at}`;
    case 'transfer':
      return `bank      ${step.amount} from account ${step.from} to account ${step.to}`;
  }
}
