import type { PeerId } from '../../../foundation/membership/index.ts';
import type { Applier } from '../applier.ts';
import { isMember, othersOf } from '../cellConfig.ts';
import { reachFailpoint } from '../failpoints.ts';
import { takeOverMs } from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import type { Acceptor } from './acceptor.ts';

interface PendingTransfer {
  readonly peer: PeerId;
  readonly epoch: number;
  readonly untilMs: number;
  /** Members that declined because they are about to stop. */
  readonly declined: readonly PeerId[];
}

/**
 * Hands the lead to the next epoch. By default the current leader continues if it is still a member, else another
 * member leads, or the one that was named. The lead changes after a stop-sign: everything that the new leader needs is
 * chosen by then, and no lease of the old epoch binds in the new one.
 */
export class LeaderTransfer {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #applier: Applier;
  /** The named successor, and the epoch that it is to lead. */
  #named: { readonly peer: PeerId; readonly epoch: number } | undefined;
  /** Whether this replica led the epoch that is ending. */
  #isLeaving = false;
  /** The member that was asked to lead, the epoch, and until when the request is repeated. */
  #pending: PendingTransfer | undefined;

  constructor(context: ReplicaContext, acceptor: Acceptor, applier: Applier) {
    this.#context = context;
    this.#acceptor = acceptor;
    this.#applier = applier;
  }

  /** Names the member that is to lead after the stop-sign that this replica is about to propose. */
  name(peer: PeerId): void {
    this.#named = { peer, epoch: this.#acceptor.epoch + 1 };
  }

  /** The stop-sign is chosen, and this replica leads. */
  onStopSign(): void {
    this.#isLeaving = true;
  }

  /** Whether the transfer is over: another member leads, or none can. */
  get isOver(): boolean {
    return !this.#isLeaving && (this.#pending === undefined || !this.#isAwaited(this.#pending));
  }

  /** That member is about to stop as well: asks the next one, if there is one. */
  declined(by: PeerId): void {
    const pending = this.#pending;
    if (pending === undefined) return this.#ask(by);
    if (pending.peer !== by) return;

    const { config } = this.#acceptor;
    const next = othersOf(config, this.#context.self).find(({ id }) => id !== by && !pending.declined.includes(id));
    this.#pending = next && { ...pending, peer: next.id, declined: [...pending.declined, by] };
    if (next !== undefined) this.#ask(next.id);
    this.#context.flushLater();
  }

  /** In the new epoch: the member that this replica chooses as leader; empty if it has no say in it. */
  get successor(): PeerId {
    if (!this.#isLeaving) return '';
    const { config, epoch } = this.#acceptor;
    if (this.#named?.epoch === epoch && isMember(config, this.#named.peer)) return this.#named.peer;
    return isMember(config, this.#context.self) ? this.#context.self : (config.members[0]?.id ?? '');
  }

  /**
   * In the new epoch: tells the others that it has begun, and the successor to lead it. True if this replica is the
   * successor.
   */
  begin(): boolean {
    const { successor: heir } = this;
    if (heir === '') return false;

    this.#isLeaving = false;
    const { config } = this.#acceptor;
    const header = { cell: config.cell, epoch: config.epoch, from: this.#context.self };
    for (const member of othersOf(config, this.#context.self)) {
      this.#context.send(member, { ...header, kind: 'ahead', chosen: this.#applier.chosen });
    }

    if (heir === this.#context.self) return true;

    reachFailpoint(this.#context.world.log, 'lead/1 left');
    this.#pending = { peer: heir, epoch: config.epoch, untilMs: this.#context.nowMs() + takeOverMs, declined: [] };
    this.#ask(heir);
    return false;
  }

  /** Repeats the request until a member has an accepted ballot. */
  tick(): void {
    if (this.#pending === undefined) return;
    if (!this.#isAwaited(this.#pending)) this.#pending = undefined;
    else if (this.#acceptor.promise.n === 0) this.#ask(this.#pending.peer);
  }

  /** Whether the epoch still has no leader: a new leader sends its log to all members at once. */
  #isAwaited({ epoch, untilMs }: PendingTransfer): boolean {
    return this.#acceptor.epoch === epoch && this.#acceptor.accepted.n === 0 && this.#context.nowMs() < untilMs;
  }

  #ask(peer: PeerId): void {
    const { config } = this.#acceptor;
    const heir = config.members.find(({ id }) => id === peer);
    if (heir === undefined) return;
    this.#context.send(heir, { kind: 'takeOver', cell: config.cell, epoch: config.epoch, from: this.#context.self });
  }
}
