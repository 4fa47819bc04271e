import type { Address, Clock } from '../../../foundation/world/index.ts';
import { type LocalReads, readIndexCommand } from '../../cell/index.ts';
import type { Get, OperationResult, RequestMessage } from '../../command/index.ts';
import { readIndexBatchesMax, readIndexGetsMin, readIndexPauseMs } from '../limits.ts';
import type { Route } from './route.ts';

/** The services of the router that `ReadIndex` needs. */
interface ReadIndexHost {
  /** Handles a result as if the leader had sent it from its state at that log index. */
  onResult(route: Route, id: number, result: OperationResult, index: number): void;
  sendToLeader(route: Route, ids: readonly number[]): void;
}

/** The leader's answer to a request for its index. */
interface IndexAnswer {
  readonly cell: string;
  readonly leader: Address;
  readonly index: number;
  readonly result: OperationResult;
}

/**
 * Answers many gets from the replica of this peer, after one request for the log index of the leader. The replica
 * answers only at exactly that index, so the results are those of the leader (CELL-26). The gets count as sent
 * meanwhile, so they are repeated and time out like all other reads.
 */
export class ReadIndex {
  readonly #clock: Clock;
  readonly #localReads: LocalReads;
  readonly #host: ReadIndexHost;

  constructor(clock: Clock, localReads: LocalReads, host: ReadIndexHost) {
    this.#clock = clock;
    this.#localReads = localReads;
    this.#host = host;
  }

  /** Returns the request to send in place of these new reads; undefined if the leader must get them. */
  requestFor(route: Route, ids: readonly number[]): RequestMessage | undefined {
    const { hint, reader, reads, indexBatches } = route;
    if (ids.length < readIndexGetsMin || !this.#localReads.replicaOf(hint.cell)?.isFollowing(route.target))
      return undefined;

    const nowMs = this.#clock.monotonicMs();
    if (nowMs < route.readIndexFromMs || !ids.every((id) => reads.get(id)?.call.command.kind === 'get'))
      return undefined;
    if (indexBatches.size >= readIndexBatchesMax) return undefined;

    const id = route.holdForIndex(ids, nowMs);
    return { kind: 'read', cell: hint.cell, reader, reads: [{ id, command: readIndexCommand }] };
  }

  /** Answers the gets that waited for the index. From the first one that the replica declines, the leader gets them. */
  onAnswer(route: Route, ids: readonly number[], { cell, leader, index, result }: IndexAnswer): void {
    const isConfirmed = result.kind === 'done' && result.answer.kind === 'versions';
    const find = isConfirmed ? this.#localReads.replicaOf(cell)?.readerAt(leader, index) : undefined;
    for (let i = 0; i < ids.length; i++) {
      const pending = route.reads.get(ids[i]!);
      if (pending === undefined) continue;

      const answer = find?.(pending.call.command as Get);
      if (answer === undefined) {
        route.readIndexFromMs = this.#clock.monotonicMs() + readIndexPauseMs;
        return this.#host.sendToLeader(route, ids.slice(i));
      }

      this.#host.onResult(route, ids[i]!, { kind: 'done', answer }, index);
    }
  }
}
