import type { ChangeChunk } from './changeChunk.ts';

interface OpenChunk {
  flush(): void;
}

/** Collects the changes of all replicas of a peer, in the order in which it applies them. */
export class ChangeLog {
  /** Undefined while nothing is recorded. The body of a chunk is its receiver's. */
  receiver: ((chunk: ChangeChunk) => void) | undefined;
  /** The replicas with entries that are not passed on yet. */
  readonly open = new Set<OpenChunk>();

  /** Passes on all that is applied. Call it between entries, and before the receiver changes. */
  flush(): void {
    for (const chunk of this.open) chunk.flush();
  }
}
