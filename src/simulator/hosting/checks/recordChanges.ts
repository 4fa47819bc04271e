/** Turns the writes to the records into changes of single values. */
import type { OperationReport } from '../../../management/httpApi/index.ts';
import type { WorkflowRecord } from '../../../peer/process/workflows/index.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import type { Write } from '../store/storeModel.ts';

/** `before` is missing at the start of a workflow. At its end `ended` takes the place of `after`. */
export interface WorkflowChange {
  readonly before: WorkflowRecord | undefined;
  readonly after: WorkflowRecord | undefined;
  readonly ended: OperationReport | undefined;
  readonly write: Write;
}

/** Calls `onChange` after each write that has changed the record which `read` returns. */
export function watchRecord<T>(
  { records }: HostingWorld,
  read: () => T | undefined,
  onChange: (before: T | undefined, after: T | undefined) => void,
): void {
  let known: T | undefined;

  records.watch(() => {
    const before = known;
    known = read();
    if (known !== before) onChange(before, known);
  });
}

export function watchWorkflows(world: HostingWorld, onChange: (change: WorkflowChange) => void): void {
  let known: readonly WorkflowRecord[] = [];

  world.records.watch((write) => {
    const earlier = known;
    known = world.workflows();

    for (const id of new Set([...earlier, ...known].map((one) => one.id))) {
      const before = earlier.find((one) => one.id === id);
      const after = known.find((one) => one.id === id);
      if (before !== after) onChange({ before, after, ended: world.endedWorkflow(id), write });
    }
  });
}
