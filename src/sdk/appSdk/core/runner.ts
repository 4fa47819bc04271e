import type { System } from '../../../foundation/component/index.ts';
import type { SimpleCommand } from '../../../store/command/index.ts';
import type { ComponentRecord } from './records.ts';
import type { RecordView } from './recordView.ts';

/** Runs a loop or a component for as long as its instance holds it with one token. */
export interface Runner {
  readonly token: number;
  /** Why its last state could not be saved. */
  readonly saveProblem?: string | undefined;
  /** Called after each read of the records. */
  onRecord(record: ComponentRecord, view: RecordView): void;
  /** Returns it as a system of one component, for queries. Undefined if it does not run. */
  reflect(view: RecordView): System | undefined;
  /** Stops its work, and calls `done` when it has saved its state. */
  finish(done: () => void): void;
  /** Stops at once. */
  stop(): void;
}

/** The instance, as a runner sees it. */
export interface RunnerHost {
  /** The latest records, and the runner's among them. Undefined if the instance may no longer hold it. */
  current(): { readonly view: RecordView; readonly record: ComponentRecord } | undefined;
  /** Writes the record with `writes`, unless it has changed since `current` returned it. */
  commit(record: ComponentRecord, writes: readonly SimpleCommand[], done: (isCommitted: boolean) => void): void;
}
