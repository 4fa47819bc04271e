import { unfinishedKeptMs } from './limits.ts';

/** A restore that has begun to replace the keys of a store. */
export interface UnfinishedRestore {
  readonly store: string;
  /** The time of the state that it replaces, in milliseconds since 1970. */
  readonly undoMs: number;
  /** Whether it has stopped the application. */
  readonly wasRunning: boolean;
}

interface WithRestores {
  readonly unfinishedRestores?: readonly UnfinishedRestore[] | undefined;
}

/** Leaves out old ones, whose stores may be gone. */
export function unfinishedIn(record: WithRestores | undefined): readonly UnfinishedRestore[] {
  return (record?.unfinishedRestores ?? []).filter(({ undoMs }) => Date.now() - undoMs < unfinishedKeptMs);
}

/** Returns the change of the record. Without `restore` the store is whole again. */
export function withUnfinished(record: WithRestores, store: string, restore?: UnfinishedRestore): WithRestores {
  const others = unfinishedIn(record).filter((one) => one.store !== store);
  return { unfinishedRestores: restore === undefined ? others : [...others, restore] };
}
