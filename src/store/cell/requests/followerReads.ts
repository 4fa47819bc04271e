import type { Bytes } from '../../../foundation/base/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import type { RequestMessage } from '../../command/index.ts';
import { type CellState, resultBytesMax } from '../../state/index.ts';
import type { Applier } from '../applier.ts';
import type { Heartbeat } from '../consensus/heartbeat.ts';
import { skewMaxMs } from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import type { Find } from './localReads.ts';

/** The services of the replica that follower reads need. */
export interface FollowerReadsHost {
  readonly applier: Pick<Applier, 'applyChosen' | 'mayLead'>;
  readonly heartbeat: Pick<Heartbeat, 'stalenessBound' | 'logNowMs'>;
  /** Whether this replica may answer as the leader now, without asking others. */
  isLeading(): boolean;
  /** A row is damaged: this replica cannot answer any more. */
  damaged(): void;
}

/**
 * Follower reads: any member answers from what it has applied, if it can prove that this is fresh enough. Otherwise the
 * caller goes on to the leader.
 */
export class FollowerReads {
  readonly #context: ReplicaContext;
  readonly #state: CellState;
  readonly #host: FollowerReadsHost;
  answered = 0;
  answeredByIndex = 0;

  constructor(context: ReplicaContext, state: CellState, host: FollowerReadsHost) {
    this.#context = context;
    this.#state = state;
    this.#host = host;
  }

  read(message: RequestMessage & { readonly kind: 'followerRead' }, from: Address): void {
    const { cell, reader, reads, ageMaxMs } = message;
    const nowMs = this.#host.heartbeat.logNowMs;
    const answers: { id: number; result: Bytes | undefined }[] = [];
    const mayAnswer = this.#mayAnswer(ageMaxMs);

    for (const { id, command } of reads) {
      const result = mayAnswer ? this.#state.read(command, nowMs) : undefined;
      if (result === 'damaged') return this.#host.damaged();
      // Reads that have to wait for something do so at the leader, and only that sends results in parts.
      const fits = result instanceof Uint8Array && result.length <= resultBytesMax;
      answers.push({ id, result: fits ? result : undefined });
    }

    if (mayAnswer) this.answered += reads.length;
    this.#context.answer(from, { kind: 'nearAnswers', cell, reader, answers });
  }

  /** Reads the current state. Keys that may have expired by the leader's clock are left to the leader. */
  reader(): Find {
    let latestMs: number | undefined;
    const nowMs = (): number => (latestMs ??= this.#latestLeaderMs());
    return (command) => {
      const answer = this.#context.readTime.isOver() ? undefined : this.#state.find(command, nowMs);
      if (answer !== undefined) this.answeredByIndex++;
      else if (this.#state.isDamaged) this.#host.damaged();
      return answer;
    };
  }

  /** An upper bound of the leader's log time. There is none while the log is ahead of all clocks (CELL-12). */
  #latestLeaderMs(): number {
    const latestMs = this.#host.heartbeat.logNowMs + skewMaxMs;
    return this.#state.timeMs > latestMs ? Number.MAX_VALUE : latestMs;
  }

  #mayAnswer(ageMaxMs: number | undefined): boolean {
    const { applier, heartbeat, isLeading } = this.#host;
    applier.applyChosen();
    if (!applier.mayLead) return false;
    if (ageMaxMs === undefined || isLeading()) return true;
    return heartbeat.stalenessBound.isWithin(ageMaxMs, this.#state.applied.index);
  }
}
