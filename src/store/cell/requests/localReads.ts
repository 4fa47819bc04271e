import { encode } from '../../../foundation/base/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import { type Answer, command, type Get } from '../../command/index.ts';

/** A read of no keys, which leaders of all versions answer with the index that they have applied. */
export const readIndexCommand = encode(command, { kind: 'versions', keys: [] });

/** Answers a `get`; undefined if it has to be sent as a message. */
export type Find = (command: Get) => Answer | undefined;

/** A replica, as the router of its own peer reads it. */
export interface ReadableReplica {
  /** Answers if the replica leads and may answer at once. */
  readonly find: Find;
  /** Whether the replica votes, and has its log from that leader. */
  isFollowing(leader: Address): boolean;
  /**
   * Reads the state that the leader had at that log index; undefined if the replica has another state. The function is
   * valid until the current handler returns.
   */
  readerAt(leader: Address, index: number): Find | undefined;
}

type Lookup = (cell: string) => ReadableReplica | undefined;

/** Connects the router of a peer with the replicas of the same peer, so that reading a key is a function call. */
export class LocalReads {
  #lookup: Lookup | undefined;

  /** Sets the function that finds the replicas of this peer; without an argument, removes it. */
  serve(lookup?: Lookup): void {
    this.#lookup = lookup;
  }

  replicaOf(cell: string): ReadableReplica | undefined {
    return this.#lookup?.(cell);
  }
}
