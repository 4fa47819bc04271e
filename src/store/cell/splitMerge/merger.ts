import { assert } from '../../../foundation/base/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import type { MergeStage } from '../../state/index.ts';
import type { Applier } from '../applier.ts';
import type { CatchUpPoller } from '../catchUp/catchUpPoller.ts';
import { type CellConfig, sameMembers } from '../cellConfig.ts';
import type { MessageOf } from '../cellMessages.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import type { Leadership } from '../consensus/leadership.ts';
import { mergeRequestMs, mergeSkewMsMax, resendMs } from '../limits.ts';
import type { Reconfigurer } from '../placement/reconfigurer.ts';
import { sameDegrees } from '../placement/replicationFactor.ts';
import type { LocalReplica, ReplicaContext } from '../replicaContext.ts';
import { isReservedCell } from './reservedCell.ts';

type MergeMessage = MessageOf<'merge'>;
type MergePart = MergeMessage['part'];
type Merging = Extract<MergeStage, { kind: 'merging' }>;

/**
 * The leader's part of a merge. The leader of the upper cell requests it: it first makes the members of both cells
 * equal, and then asks. The leader of the lower cell logs that it is merging, asks the upper cell to seal in the epoch
 * that it named, and absorbs it when the seal is chosen. It cancels the merge only if the upper cell has entered a
 * later epoch, in which that seal is impossible (CELL-18).
 */
export class Merger {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #applier: Applier;
  readonly #reconfigurer: Reconfigurer;
  readonly #catchUpPoller: CatchUpPoller;
  #wantedMs = Number.NEGATIVE_INFINITY;
  #requestedMs = Number.NEGATIVE_INFINITY;

  constructor(
    context: ReplicaContext,
    acceptor: Acceptor,
    applier: Applier,
    reconfigurer: Reconfigurer,
    catchUpPoller: CatchUpPoller,
  ) {
    this.#catchUpPoller = catchUpPoller;
    this.#context = context;
    this.#acceptor = acceptor;
    this.#applier = applier;
    this.#reconfigurer = reconfigurer;
  }

  /** A description of the merge in progress; empty if there is none. */
  get statusText(): string {
    const { stage } = this.#applier.state;
    if (stage?.kind === 'merging') return `absorbing cell ${stage.upper}`;
    return this.#isMergeWanted ? 'waiting to be merged with the cell below' : '';
  }

  get #isMergeWanted(): boolean {
    return this.#context.nowMs() - this.#wantedMs < mergeRequestMs;
  }

  get #config(): CellConfig {
    return this.#acceptor.config;
  }

  /** A client wants the cell to be merged with the one below. */
  request(leadership: Leadership): void {
    if (leadership.isLeading && this.#applier.state.stage === undefined) this.#wantedMs = this.#context.nowMs();
  }

  tick(leadership: Leadership): void {
    const { stage } = this.#applier.state;
    if (stage?.kind === 'merging') return this.#continueMerge(leadership, stage);
    if (this.#isMergeWanted && !isReservedCell(this.#config) && this.#isFree(leadership)) this.#ask();
  }

  receive(from: Address, { part }: MergeMessage, leadership: Leadership | undefined): void {
    switch (part.kind) {
      case 'ask':
        if (leadership !== undefined) this.#onAsk(leadership, part.upper);
        return;
      case 'seal':
        return this.#onSeal(from, part, leadership);
      case 'kept':
        if (leadership !== undefined) this.#onKept(leadership, part);
        return;
      case 'orphan':
        return; // Answered by the leader that holds the key.
    }
  }

  /**
   * The lower cell is to absorb this one, which was sealed with that nonce. True if the copy here is idle and has
   * applied everything up to the seal. If the log has that very seal, everything before it was chosen.
   */
  hasReachedSeal(nonce: string): boolean {
    const { log } = this.#acceptor;
    if (!this.#applier.hasState) return false;
    const last = this.#applier.isSealed || log.end < log.first ? undefined : log.get(log.end);
    if (last?.kind === 'seal' && last.nonce === nonce) this.#applier.applyUpTo(log.end);
    if (!this.#applier.isSealed) this.#catchUpPoller.ask();
    return this.#applier.isSealed && this.#applier.isAtRest;
  }

  /**
   * The configuration of the cell if all entries in its log count as chosen, and the upper cell if that is sealed for
   * it already. 'midway' if the log ends within a merge. Undefined if a chosen merge has to finish first.
   */
  pendingConfig(): { readonly config: CellConfig; readonly upper: LocalReplica | undefined } | 'midway' | undefined {
    if (this.#applier.hasLeftEpoch) return undefined;

    const { log, chosen } = this.#acceptor;
    const { stage } = this.#applier.state;
    const last = log.end > chosen ? log.get(log.end) : undefined;
    if (last === undefined || last.kind === 'batch' || last.kind === 'raise') {
      const upper = stage?.kind === 'merging' ? this.#context.neighbour(stage.upper) : undefined;
      return { config: this.#config, upper: upper?.isSealed ? upper : undefined };
    }

    if (last.kind === 'stopSign') return { config: last.config, upper: undefined };
    return last.kind === 'split' ? { config: last.lower, upper: undefined } : 'midway';
  }

  /** The keys of this cell are unavailable until the lower one has absorbed it, so that one is told at once. */
  sealed(): void {
    const { stage } = this.#applier.state;
    const lower = stage?.kind === 'sealed' ? this.#context.neighbour(stage.lower) : undefined;
    lower?.onUpperSealed();
  }

  /** The upper cell is sealed here. */
  onSealed(leadership: Leadership | undefined): void {
    const { stage } = this.#applier.state;
    if (leadership?.isLeading && stage?.kind === 'merging') this.#continueMerge(leadership, stage);
    this.#context.flushLater();
  }

  /** Whether the leader knows everything that is decided, and no other change of the cell is in progress. */
  #isFree(leadership: Leadership): boolean {
    return this.#applier.state.stage === undefined && this.#mayPropose(leadership) && !this.#context.isRemovingMuch();
  }

  #mayPropose({ isLeading, stopSign, adoptedEnd }: Leadership): boolean {
    const { state, pendingSplits } = this.#applier;
    const isCurrent = isLeading && stopSign === undefined && state.applied.index >= adoptedEnd;
    return isCurrent && pendingSplits.configs.length === 0 && !this.#context.takesNoWrites;
  }

  #ask(): void {
    const lower = this.#context.cellBelow(this.#config.from);
    if (lower === undefined || !sameDegrees(lower.degrees, this.#config.degrees) || !this.#isTime()) return;
    if (!sameMembers(lower.members, this.#config.members)) return this.#reconfigurer.matchMembers(lower.members);
    const part = { kind: 'ask', upper: this.#config } as const;
    this.#tell(lower.leaderAddress, lower.cell, lower.epoch, part);
  }

  #onAsk(leadership: Leadership, upper: CellConfig): void {
    const { epoch, to, members, degrees } = this.#config;
    const isAlike = sameMembers(members, upper.members) && sameDegrees(degrees, upper.degrees);
    const isNext = to !== undefined && to === upper.from && isAlike;

    // This leader recognizes the seal by its own copy of the upper cell.
    const applier = this.#context.neighbour(upper.cell);
    const isHere = applier?.config.epoch === upper.epoch;
    if (!isNext || !isHere || !this.#isFree(leadership) || !this.#isAtSameTime(leadership, applier)) return;

    // Higher than both epochs: of two cells that held the same key the later one has the higher epoch.
    const next: CellConfig = { ...this.#config, epoch: Math.max(epoch, upper.epoch) + 1 };
    this.#note(`is to absorb cell ${upper.cell} (epoch ${next.epoch})`);
    leadership.propose({ kind: 'merging', config: next, upper: upper.cell, upperEpoch: upper.epoch });
  }

  /**
   * The merged cell gets the later of both log times. If they were far apart, keys of the cell that is behind would
   * expire at once.
   */
  #isAtSameTime({ clock }: Leadership, upper: LocalReplica): boolean {
    const upperMs = Math.max(this.#context.world.clock.wallMs(), upper.applier.state.timeMs);
    return Math.abs(clock.nowMs - upperMs) <= mergeSkewMsMax;
  }

  #continueMerge(leadership: Leadership, { upper: cell, upperEpoch }: Merging): void {
    if (!this.#mayPropose(leadership)) return;

    const upper = this.#context.neighbour(cell);
    if (upper?.isSealed) return this.#absorb(leadership, upper.config, upper.applier.state.stage);
    if (upper !== undefined && upper.config.epoch > upperEpoch) return this.#cancel(leadership);
    if (!this.#isTime()) return;

    const part = { kind: 'seal', lower: this.#config.cell, lowerEpoch: this.#config.epoch, upperEpoch } as const;
    for (const member of this.#config.members) this.#tell(this.#context.addressOf(member), cell, upperEpoch, part);

    const elsewhere = this.#context.hintOf(cell)?.leaderAddress;
    if (elsewhere !== undefined) this.#tell(elsewhere, cell, upperEpoch, part);
  }

  #absorb(leadership: Leadership, upper: CellConfig, sealed: MergeStage | undefined): void {
    const { cell, epoch, degrees } = this.#config;
    const isOurs = sealed?.kind === 'sealed' && sealed.lower === cell && sealed.lowerEpoch === epoch;
    assert(isOurs, 'CELL-18: a cell was sealed for another cell than the one that absorbs it');
    assert(sameDegrees(degrees, upper.degrees), 'CELL-22: a cell absorbs one with another replication factor');
    const config: CellConfig = { ...this.#config, epoch: epoch + 1, to: upper.to };
    leadership.propose({ kind: 'absorb', config, upper: upper.cell, nonce: sealed.nonce });
  }

  #cancel(leadership: Leadership): void {
    this.#note(`does not absorb the cell above, which has changed (epoch ${this.#config.epoch + 1})`);
    leadership.propose({ kind: 'stopSign', config: { ...this.#config, epoch: this.#config.epoch + 1 } });
  }

  #onSeal(from: Address, part: MergePart & { kind: 'seal' }, leadership: Leadership | undefined): void {
    const { cell, epoch } = this.#config;
    const { lower, lowerEpoch, upperEpoch } = part;
    if (!this.#applier.hasState || epoch < upperEpoch) return;
    if (epoch > upperEpoch) {
      return this.#tell(from, lower, lowerEpoch, { kind: 'kept', upper: cell, upperEpoch: epoch });
    }

    if (this.#applier.isSealed) {
      const header = { cell, epoch, from: this.#context.self };
      return this.#context.reply(from, { ...header, kind: 'ahead', chosen: this.#applier.chosen });
    }

    if (leadership === undefined || !this.#isFree(leadership)) return;

    this.#note(`is sealed, and cell ${lower} absorbs it`);
    leadership.propose({ kind: 'seal', lower, lowerEpoch, nonce: this.#context.world.entropy.hex(16) });
  }

  /** A later epoch of the upper cell is chosen: the one that was named ended without the seal. */
  #onKept(leadership: Leadership, { upper, upperEpoch }: MergePart & { kind: 'kept' }): void {
    const { stage } = this.#applier.state;
    const isOver = stage?.kind === 'merging' && stage.upper === upper && upperEpoch > stage.upperEpoch;
    if (isOver && this.#mayPropose(leadership)) this.#cancel(leadership);
  }

  #isTime(): boolean {
    const now = this.#context.nowMs();
    if (now - this.#requestedMs < resendMs) return false;
    this.#requestedMs = now;
    return true;
  }

  #tell(to: Address, cell: string, epoch: number, part: MergePart): void {
    this.#context.reply(to, { kind: 'merge', cell, epoch, from: this.#context.self, part });
  }

  #note(text: string): void {
    this.#context.world.log.note('info', 'cell', () => `cell ${this.#config.cell}: ${text}`);
  }
}
