import type { Bytes } from '../../foundation/base/index.ts';
import type { PeerId } from '../../foundation/membership/index.ts';
import type { Address } from '../../foundation/world/index.ts';
import type { RequestMessage } from '../command/index.ts';
import type { AppliedGroup, CellState } from '../state/index.ts';
import { Applier } from './applier.ts';
import type { ApplierHost } from './applierHost.ts';
import { CatchUpPoller } from './catchUp/catchUpPoller.ts';
import { ReplicaGc, type ReplicaGcHost } from './catchUp/replicaGc.ts';
import { type CellConfig, type Member, othersOf } from './cellConfig.ts';
import type { CellHint } from './cellHint.ts';
import type { ReplicaMessage } from './cellMessages.ts';
import type { CellReport } from './cellReport.ts';
import { Acceptor } from './consensus/acceptor.ts';
import { type Ballot, compareBallots, noBallot } from './consensus/ballot.ts';
import { Election } from './consensus/election.ts';
import { Heartbeat, type HeartbeatHost } from './consensus/heartbeat.ts';
import { Leadership, type LeadershipHost } from './consensus/leadership.ts';
import { LeaderTransfer } from './consensus/leaderTransfer.ts';
import { LeaseGranter } from './consensus/lease.ts';
import { Voter, type VoterHost } from './consensus/voter.ts';
import { dispatchEpochMessage, type EpochMessage, type EpochParts } from './epochMessages.ts';
import { reachFailpoint } from './failpoints.ts';
import type { CheckpointRow } from './journalRecords.ts';
import { idleAfterMs } from './limits.ts';
import { Reconfigurer } from './placement/reconfigurer.ts';
import type { LocalReplica, ReplicaContext } from './replicaContext.ts';
import { reportOf } from './replicaReport.ts';
import { AdminRequests, type AdminResult } from './requests/adminRequests.ts';
import { RequestHandler, type RequestHandlerHost } from './requests/requestHandler.ts';
import { type BorderFound, type BorderGoal, BorderSearch } from './splitMerge/borderSearch.ts';
import { Merger } from './splitMerge/merger.ts';
import { Splitter } from './splitMerge/splitter.ts';
import type { TickPacer } from './tickPacer.ts';
import { Upgrade } from './upgrade.ts';

/**
 * One copy of a cell, and its part in the consensus. Members vote, and the leader among them serves requests. Learners
 * receive the state until they get a vote. A former member stays until the next epoch is safe without it.
 */
export class Replica
  implements ApplierHost, ReplicaGcHost, HeartbeatHost, LeadershipHost, LocalReplica, RequestHandlerHost, VoterHost
{
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #voter: Voter;
  readonly requestHandler: RequestHandler;
  readonly #reconfigurer: Reconfigurer;
  readonly #catchUpPoller: CatchUpPoller;
  readonly #replicaGc: ReplicaGc;
  readonly merger: Merger;
  readonly #epochParts: EpochParts;
  readonly #splitter: Splitter;
  readonly #borderSearch: BorderSearch;
  readonly #adminRequests: AdminRequests;
  readonly #leaderTransfer: LeaderTransfer;
  readonly #upgrade: Upgrade;
  readonly #tickPacer: TickPacer;
  readonly applier: Applier;
  readonly heartbeat: Heartbeat;
  granter: LeaseGranter;
  election: Election | undefined;
  leadership: Leadership | undefined;
  /** The replica is closed: it ignores messages and timers. */
  isRetired = false;
  #elections = 0;
  /** This peer is about to stop: it does not run for leader, and hands over the lead that it has. */
  #standsDown = false;

  constructor(context: ReplicaContext, checkpoint: CheckpointRow, state: CellState, tickPacer: TickPacer) {
    this.#context = context;
    this.#tickPacer = tickPacer;
    this.#acceptor = new Acceptor(context, checkpoint);
    this.granter = new LeaseGranter(context.world.clock, noBallot);
    this.applier = new Applier(context, this.#acceptor, state, checkpoint, this);
    this.heartbeat = new Heartbeat(context, this.#acceptor, this.applier, this);
    this.#voter = new Voter(context, this.#acceptor, () => this.granter, this);
    this.requestHandler = new RequestHandler(context, this.#acceptor, state, this);
    this.#reconfigurer = new Reconfigurer(context, this.#acceptor);
    this.#splitter = new Splitter(context, this.#acceptor, this.applier);
    this.#borderSearch = new BorderSearch(state);
    this.#catchUpPoller = new CatchUpPoller(context, this.#acceptor, this.applier);
    this.#replicaGc = new ReplicaGc(context, this.#acceptor, this.applier, this.#reconfigurer, this);
    this.merger = new Merger(context, this.#acceptor, this.applier, this.#reconfigurer, this.#catchUpPoller);
    this.#leaderTransfer = new LeaderTransfer(context, this.#acceptor, this.applier);
    this.#upgrade = new Upgrade(context, this.#acceptor, this.applier);

    const parts = {
      leaderTransfer: this.#leaderTransfer,
      heartbeat: this.heartbeat,
      reconfigurer: this.#reconfigurer,
      splitter: this.#splitter,
      merger: this.merger,
    };
    this.#adminRequests = new AdminRequests(context, this.#acceptor, this.applier, parts);
    this.#epochParts = this.#decider();
  }

  get config(): CellConfig {
    return this.#acceptor.config;
  }

  get mayVote(): 'yes' | 'afresh' | 'no' {
    return this.isRetired ? 'no' : this.applier.mayVote;
  }

  get leader(): Address {
    return this.#leaderId === this.#context.self ? '' : this.#addressOf(this.#leaderId);
  }

  get #leaderId(): PeerId {
    return this.isLeading ? this.#context.self : this.#acceptor.promise.member;
  }

  get expectsToLead(): boolean {
    return this.leadership !== undefined || this.#mayStand();
  }

  /** Hands the lead over to another member, as soon as no other change of the cell is in progress. */
  standDown(): void {
    this.#standsDown = true;
    this.wake();
    if (this.isLeading) this.#adminRequests.standDown(this.leadership!);
    this.flush();
  }

  /** Like `standDown`, but it can be undone. A repeated call does not wake an idle cell. */
  setDrained(isDrained: boolean): void {
    if (isDrained && !this.#standsDown) this.standDown();
    this.#standsDown = isDrained;
  }

  /** Whether this peer can stop without leaving the cell to an election: another member leads, or no other one can. */
  get hasStoodDown(): boolean {
    if (this.isRetired || this.config.members.length === 1 || !this.#acceptor.isMember()) return true;
    if (this.leadership !== undefined) return false;
    return this.#leaderTransfer.isOver;
  }

  get isLeading(): boolean {
    return this.leadership?.isLeading === true;
  }

  /** This peer led the cell before the split, so it campaigns at once. */
  campaignAfterSplit(): void {
    if (this.mayVote === 'yes') this.#campaign();
  }

  get hearsMajority(): boolean {
    return this.config.members.length === 1 || this.election?.mayHearMajority(this.#context.nowMs()) === true;
  }

  /** The other members, which receive heartbeats. */
  get others(): readonly Member[] {
    return this.#acceptor.isMember() ? othersOf(this.config, this.#context.self) : [];
  }

  onSuccessor(epoch: number): void {
    if (!this.isRetired) this.#replicaGc.onSuccessor(epoch);
  }

  /** Another peer leads a later epoch of this cell, or the cell that absorbed it. */
  onHint(hint: CellHint): void {
    if (hint.cell !== this.config.cell) this.#replicaGc.learn(hint);
    else if (hint.epoch > this.#acceptor.epoch) this.applier.catchUp.fetch(hint.leaderAddress);
  }

  /** Resumes the periodic work at every tick, if this replica was idle. */
  wake(): void {
    this.#tickPacer.wake();
  }

  onRequest(from: Address, message: RequestMessage): void {
    this.wake();
    this.requestHandler.receive(from, message);
  }

  receive(from: Address, message: ReplicaMessage): void {
    if (this.isRetired) return;
    this.wake();
    switch (message.kind) {
      case 'invite':
        // The sender wants a copy here, and has the state.
        this.#catchUpPoller.source = from;
        if (!this.#acceptor.isMember()) this.applier.catchUp.fetch(from);
        return;
      case 'ahead':
        if (message.epoch <= this.#acceptor.epoch && message.chosen <= this.applier.chosen) return;
        this.#catchUpPoller.source = from;
        return this.applier.catchUp.fetch(from);
      case 'fetch':
        return this.#replicaGc.onFetch(from, message);
      case 'chosen':
        return this.applier.catchUp.onChosen(from, message);
      case 'snapshot':
        return this.applier.catchUp.onSnapshot(from, message);
      case 'pull':
        this.#reconfigurer.onLearnerPull(message.from, message.range, message.after);
        return this.applier.catchUpServer.onPull(from, message);
      case 'rows':
        return this.applier.catchUp.onRows(from, message);
      case 'expired':
        return this.applier.catchUp.onExpired(from, message);
      case 'settled':
        return this.#replicaGc.onSettled(message.epoch);
      case 'merge':
        return this.merger.receive(from, message, this.leadership);
      default:
        return this.#decide(from, message);
    }
  }

  /**
   * Handles a message that belongs to one epoch. If the epochs differ, the side that is behind fetches what it lacks.
   */
  #decide(from: Address, message: EpochMessage): void {
    const { epoch } = this.#acceptor;
    if (message.epoch > epoch) return this.applier.catchUp.fetch(from);
    if (message.epoch < epoch || this.applier.hasLeftEpoch) {
      const ahead = { kind: 'ahead', cell: this.config.cell, epoch, from: this.#context.self } as const;
      if (this.applier.hasState) this.#context.reply(from, { ...ahead, chosen: this.#acceptor.chosen });
      return;
    }
    dispatchEpochMessage(this.#epochParts, from, message);
  }

  endRound(): void {
    // A ballot that this member cannot promise to itself must not be shown: others would wait for it.
    const mayLead =
      !this.isRetired &&
      !this.#standsDown &&
      this.applier.mayLead &&
      !this.#acceptor.isDiskStuck(this.#context.nowMs());
    const elected = this.election?.endRound(this.#context.nowMs(), mayLead);
    if (elected === undefined) return;

    this.#elections++;
    this.wake();
    this.#startLeading();
  }

  tick(): void {
    if (this.isRetired || !this.#tickPacer.next()) return;

    if (!this.#mayIdle()) this.wake();
    this.applier.applyChosen();
    this.#startLeading();
    this.requestHandler.tick();
    this.leadership?.tick();
    this.#runLeaderTasks();
    this.applier.tick(this.#catchUpPoller.next());

    // Without writes the leader has no other reason to send its log to a member that lost records.
    if (this.mayVote === 'afresh' && this.leader !== '') this.fetch(this.leader);
    this.#catchUpPoller.tick();
    this.#replicaGc.tick();
    this.#leaderTransfer.tick();
    this.flush();
  }

  /** Whether the cell has a majority, and no work is in progress that continues without messages. */
  #mayIdle(): boolean {
    const { state, mayVote } = this.applier;
    if (mayVote !== 'yes' || !this.#acceptor.isMember() || !state.isCounted || state.stage !== undefined) return false;
    if (this.#borderSearch.isRunning || !this.hearsMajority || this.expectsToLead !== this.isLeading) return false;
    const expiryMs = this.isLeading ? state.nextExpiryMs() : undefined;
    return expiryMs === undefined || expiryMs > this.heartbeat.logNowMs + idleAfterMs;
  }

  #runLeaderTasks(): void {
    const isHeld = this.applier.state.stage !== undefined;
    const isHeard = (peer: PeerId): boolean => this.heartbeat.lastOf(peer) !== undefined;
    const { bytes } = this.applier.state.size;
    const { level } = this.applier.state;
    const isMajorityFull = (): boolean => this.heartbeat.isMajorityFull;
    if (this.isLeading) this.#reconfigurer.tick(this.leadership!, { isHeld, isHeard, bytes, level, isMajorityFull });

    const isSound = this.#reconfigurer.repairs === '' && !isHeld;
    if (this.isLeading && isSound) this.#splitter.tick(this.leadership!);
    if (this.isLeading) this.#borderSearch.tick();
    if (this.isLeading) this.merger.tick(this.leadership!);
    if (this.isLeading) this.applier.scrubber.lead(this.leadership!, isSound);
    if (this.isLeading) this.#upgrade.tick(this.leadership!);
    if (this.isLeading) this.#adminRequests.tick(this.leadership!);
    if (this.isLeading && this.#standsDown) this.#adminRequests.standDown(this.leadership!);
  }

  /** Runs at the end of a turn. */
  flush(): void {
    if (this.isRetired) return;
    this.#voter.flush();
    this.requestHandler.flush();
    this.applier.flush();
  }

  applied(index: number, groups: readonly AppliedGroup[]): void {
    this.wake();
    this.requestHandler.applied(index, groups);
  }

  flushLater(): void {
    this.#context.flushLater();
  }

  choose(upTo: number): void {
    this.applier.applyUpTo(upTo);
  }

  damaged(): void {
    if (!this.isRetired) this.applier.damaged();
  }

  synced(): void {
    this.applier.synced();
  }

  grant(request: Bytes): AdminResult {
    return this.#adminRequests.handle(this.leadership, request);
  }

  get isSealed(): boolean {
    return this.applier.isSealed && !this.isRetired;
  }

  absorbs(): void {
    if (this.isLeading) this.leadership!.announce();
  }

  sealed(): void {
    this.absorbs();
    this.#endLeadership();
    this.merger.sealed();
  }

  onUpperSealed(): void {
    this.merger.onSealed(this.leadership);
  }

  fetch(from: Address): void {
    this.applier.catchUp.fetch(from);
  }

  fetchFrom(member: Member): void {
    this.applier.catchUp.fetch(this.#context.addressOf(member));
  }

  feed(follower: Member, chosen: number): void {
    this.applier.catchUpServer.send(this.#context.addressOf(follower), follower.id, this.#acceptor.epoch, chosen);
  }

  stepDown(ballot: Ballot): void {
    this.election?.observe(ballot);
    if (this.leadership && compareBallots(ballot, this.leadership.ballot) > 0) this.#endLeadership(ballot.member);
  }

  onLeading(): void {
    const { config, leadership } = this;
    const { ballot } = leadership!;
    const text = () => `cell ${config.cell}: leads epoch ${config.epoch} with ballot ${ballot.n}`;
    this.#context.world.log.note('info', 'cell', text);

    // A follower applies lazily: catch up on what was left.
    this.applier.applyChosen();
    leadership!.clock.reached(this.applier.state.timeMs);
    this.#reconfigurer.begin(ballot);
    this.flushLater();
  }

  onSuperseded(): void {
    if (this.isLeading) this.#endLeadership();
  }

  onStateLost(): void {
    this.#endLeadership();
    this.election?.withdraw();
  }

  onReady(promise: Ballot): void {
    this.wake();
    this.granter = new LeaseGranter(this.#context.world.clock, promise);
    this.#beginElection(promise);
  }

  /** The stop-sign is chosen: the followers are told at once, so that the pause between the epochs is short. */
  onEpochEnd(): void {
    if (!this.isLeading) return;
    this.leadership!.announce();
    this.#leaderTransfer.onStopSign();
  }

  onEpochStart(): void {
    const { successor: heir } = this.#leaderTransfer;
    this.#voter.forget();
    this.#endLeadership(heir === this.#context.self ? '' : heir);
    this.onReady(noBallot);
    if (this.#leaderTransfer.begin()) this.#campaign();
  }

  /** The index of the last entry that this replica has accepted. */
  get logEnd(): number {
    return this.#acceptor.log.end;
  }

  report(): CellReport {
    const { applier, heartbeat, leadership, election } = this;
    const own = {
      context: this.#context,
      acceptor: this.#acceptor,
      reconfigurer: this.#reconfigurer,
      requestHandler: this.requestHandler,
      isStandingDown: this.#standsDown,
    };
    const counted = { merger: this.merger, voter: this.#voter, leader: this.#leaderId, elections: this.#elections };
    return reportOf({ ...own, ...counted, applier, heartbeat, leadership, election });
  }

  #decider(): EpochParts {
    const replica = this;
    return {
      voter: this.#voter,
      requestHandler: this.requestHandler,
      applier: this.applier,
      get leadership() {
        return replica.leadership;
      },
      takeOver: (from) => {
        // A member that is about to stop declines with the same message.
        if (this.#standsDown) return this.#leaderTransfer.declined(from);
        if (this.mayVote !== 'yes' || this.#acceptor.promise.n > 0) return;
        this.#campaign();
        reachFailpoint(this.#context.world.log, 'lead/2 taken over');
      },
      giveWay: (ballot) => this.stepDown(ballot),
    };
  }

  #beginElection(floor: Ballot): void {
    const { self } = this.#context;
    const isMember = this.#acceptor.isMember();
    this.election = isMember ? new Election(self, this.config.members.length, floor, this.#context.nowMs()) : undefined;
  }

  /** Whether the ballot with which this member was elected can still lead. */
  #mayStand(): boolean {
    const ballot = this.election?.leader;
    if (ballot === undefined || ballot.member !== this.#context.self || this.mayVote !== 'yes') return false;
    return compareBallots(ballot, this.#acceptor.promise) > 0;
  }

  /** After an election: promises its own ballot to itself, as soon as no lease that this member granted forbids it. */
  #startLeading(): void {
    if (!this.#mayStand() || this.granter.blocks(this.#context.self)) return;
    this.#endLeadership(this.#context.self);
    const leadership = new Leadership(this.#context, this.#acceptor, this.election!.leader, this);
    this.leadership = leadership;
    this.#acceptor.promiseTo(leadership.ballot, () => leadership.prepare());
  }

  #campaign(): void {
    this.election?.campaign();
    this.#elections++;
    this.#startLeading();
  }

  /** Finds the key at which this cell should be split. */
  findBorder(goal: BorderGoal, done: (found: BorderFound) => void): void {
    this.wake();
    if (this.isLeading) this.#borderSearch.begin(this.config.from, goal, done);
    else done({ reason: 'notLeading' });
  }

  #endLeadership(successor: PeerId = ''): void {
    if (this.leadership === undefined) return;
    this.#borderSearch.end();
    this.leadership.end();
    this.leadership = undefined;
    this.requestHandler.onLeadershipLost(this.#addressOf(successor));
  }

  /** Removes this replica and its rows. It may have voted up to that epoch, and never will again. */
  removeReplica(epoch: number): void {
    this.close();
    this.applier.remove(epoch, () => this.#context.removeReplica(epoch));
  }

  /** Retires this replica: its rows are about to be deleted, or taken over by another cell. */
  close(): void {
    this.isRetired = true;
    this.#endLeadership();
    this.applier.close();
  }

  /** The disk became full, or has space again. */
  onDiskState(): void {
    if (this.leadership?.isLeading) this.#reconfigurer.publish(this.leadership.ballot);
    this.flush();
  }

  #addressOf(id: PeerId): Address {
    const member = this.config.members.find((one) => one.id === id);
    return member === undefined ? '' : this.#context.addressOf(member);
  }
}
