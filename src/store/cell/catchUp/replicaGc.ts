import type { Address } from '../../../foundation/world/index.ts';
import type { Applier } from '../applier.ts';
import { isMember } from '../cellConfig.ts';
import type { CellHint } from '../cellHint.ts';
import type { MessageOf } from '../cellMessages.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import type { Leadership } from '../consensus/leadership.ts';
import { orphanMs, settleMs } from '../limits.ts';
import type { Reconfigurer } from '../placement/reconfigurer.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import { supersedes } from '../splitMerge/cellDirectory.ts';

/** The services of the replica that this class needs. */
export interface ReplicaGcHost {
  readonly leadership: Leadership | undefined;
  /** The copy here is not needed any more: deletes it. */
  removeReplica(epoch: number): void;
}

/** Answers peers that ask for what they lack, and deletes the copy here when it is not needed any more. */
export class ReplicaGc {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #applier: Applier;
  readonly #reconfigurer: Reconfigurer;
  readonly #host: ReplicaGcHost;
  /** The leader of the cell that absorbed this one, and since when it is known here. */
  #absorber: Address | undefined;
  #sinceMs = 0;
  #successorSinceMs: number | undefined;
  #requestedMs = Number.NEGATIVE_INFINITY;

  constructor(
    context: ReplicaContext,
    acceptor: Acceptor,
    applier: Applier,
    reconfigurer: Reconfigurer,
    host: ReplicaGcHost,
  ) {
    this.#context = context;
    this.#acceptor = acceptor;
    this.#applier = applier;
    this.#reconfigurer = reconfigurer;
    this.#host = host;
  }

  onFetch(from: Address, { from: peer, epoch, chosen }: MessageOf<'fetch'>): void {
    if (!this.#applier.hasState || this.#applier.mergeApplier.isUnderWay) return;
    if (epoch > this.#acceptor.epoch) return this.#applier.catchUp.fetch(from);

    const { leadership } = this.#host;
    // The peer has other entries in this epoch: the cell continued without it and without a majority
    // (quorumLossRecovery.ts).
    const { config, start } = this.#acceptor;
    const isAstray = epoch > 0 && epoch < config.epoch && chosen >= start - 1 && !isMember(config, peer);
    if (isAstray && leadership?.isLeading) return this.#settle(from);

    const isCurrent = epoch === this.#acceptor.epoch;
    if (isCurrent && leadership?.isFollower(peer)) {
      this.#applier.catchUpServer.onProgress(peer, chosen);
      return leadership.onFetch(peer, chosen);
    }

    if (leadership?.isLeading) {
      // This epoch has a leader, so a majority has everything. A peer that is no part of the epoch is not needed
      // (CELL-9). After a stop-sign only the next leader knows who belongs to the cell.
      if (leadership.stopSign === undefined && !this.#reconfigurer.isKnown(peer)) return this.#settle(from);
      this.#reconfigurer.onLearnerProgress(peer, epoch > 0, chosen);
    }

    if (!this.#applier.catchUpServer.send(from, peer, epoch, chosen)) this.#reconfigurer.onLearnerWaiting(peer);
  }

  #settle(to: Address): void {
    const { cell, epoch } = this.#acceptor.config;
    this.#context.reply(to, { kind: 'settled', cell, epoch, from: this.#context.self });
  }

  /** A later epoch, or this one, is safe without this replica. */
  onSettled(epoch: number): void {
    const { epoch: own, config } = this.#acceptor;
    const { mergeApplier, catchUp } = this.#applier;
    if (epoch < own || (epoch === own && this.#acceptor.isMember()) || mergeApplier.isUnderWay) return;

    // A snapshot may be on its way to the disk, and its rows must not arrive after the replica was deleted.
    if (catchUp.isInstalling) return;
    // The message is repeated if the snapshot that is arriving here does not replace this copy.
    if (!this.#context.isReplaced(config)) this.#host.removeReplica(epoch);
  }

  /**
   * A later cell begins at the same key. So this one was absorbed, and a majority with its data has chosen a split since
   * (CELL-21). The cell below gets some time to absorb this copy, which saves a snapshot.
   */
  onSuccessor(epoch: number): void {
    const nowMs = this.#context.nowMs();
    this.#successorSinceMs ??= nowMs;
    if (nowMs - this.#successorSinceMs >= orphanMs) this.onSettled(epoch);
  }

  /** Handles the hint of another cell, which may have absorbed this one. */
  learn(hint: CellHint): void {
    if (!supersedes(hint, this.#acceptor.config)) return;
    if (this.#absorber === undefined) this.#sinceMs = this.#context.world.clock.monotonicMs();
    this.#absorber = hint.leaderAddress;
  }

  /** If the cell was merged into another one, and this copy is not absorbed here: asks whether it may be deleted. */
  tick(): void {
    const now = this.#context.world.clock.monotonicMs();
    if (this.#absorber === undefined || now - this.#sinceMs < orphanMs || now - this.#requestedMs < settleMs) return;
    this.#requestedMs = now;
    const { cell, epoch, from: key } = this.#acceptor.config;
    const part = { kind: 'orphan', key } as const;
    this.#context.reply(this.#absorber, { kind: 'merge', cell, epoch, from: this.#context.self, part });
  }
}
