import { assert, type Bytes, bytesEqual, parse, unreachable } from '../../../foundation/base/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import {
  type Answer,
  appliedBatch,
  appliedGroup,
  command,
  type Get,
  isFeed,
  movedResult,
  needsNoSpaceIn,
  type RequestMessage,
} from '../../command/index.ts';
import type { AppliedGroup, CellState } from '../../state/index.ts';
import { rangeOfConfig } from '../cellConfig.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import { compareBallots } from '../consensus/ballot.ts';
import type { Leadership } from '../consensus/leadership.ts';
import { expiryBatchesMax, waitingMs } from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import type { AdminResult } from './adminRequests.ts';
import { withDeclinedVotes } from './declinedVotes.ts';
import { FollowerReads, type FollowerReadsHost } from './followerReads.ts';
import { type Find, type ReadableReplica, readIndexCommand } from './localReads.ts';
import { LockWaits } from './lockWaits.ts';
import { Overdue } from './overdueTransactions.ts';
import { ProposalQueue } from './proposalQueue.ts';
import { QuorumReads, type ReadOrigin } from './quorumReads.ts';
import { notLeaderReply } from './redirect.ts';
import { Watchers } from './watchers.ts';

type ForwardMessage = Extract<RequestMessage, { kind: 'forward' }>;
type ReadMessage = Extract<RequestMessage, { kind: 'read' }>;

/** The services of the replica that this class needs. */
export interface RequestHandlerHost extends Pick<FollowerReadsHost, 'applier' | 'heartbeat' | 'damaged'> {
  readonly leadership: Leadership | undefined;
  /** The address of the leader; empty if unknown. */
  readonly leader: Address;
  /** Whether this replica leads, campaigns, or is about to after a change of epoch. */
  readonly expectsToLead: boolean;
  /** Whether a majority has answered this leader recently. */
  readonly hearsMajority: boolean;
  /** Carries out an encoded admin request. */
  grant(command: Bytes): AdminResult;
  /** The log has ended: all requests are answered `moved`. */
  readonly isSealed: boolean;
}

/**
 * Handles the requests of callers: it accepts writes and reads while this replica leads, and redirects them otherwise.
 */
export class RequestHandler implements ReadableReplica {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #state: CellState;
  readonly #host: RequestHandlerHost;
  readonly proposalQueue: ProposalQueue;
  readonly quorumReads: QuorumReads;
  readonly near: FollowerReads;
  /** The number of batches last proposed to remove expired keys, and the number of keys before them. */
  #expiring: { readonly batches: number; readonly bytes: number } | undefined;
  readonly #watchers: Watchers;
  readonly #lockWaits: LockWaits;
  readonly #overdue: Overdue;
  readonly #logNowMs = (): number => this.#host.heartbeat.logNowMs;

  constructor(context: ReplicaContext, acceptor: Acceptor, state: CellState, host: RequestHandlerHost) {
    const { cell } = acceptor.config;
    this.#context = context;
    this.#acceptor = acceptor;
    this.#state = state;
    this.#host = host;
    this.proposalQueue = new ProposalQueue(context, cell, state);
    this.#lockWaits = new LockWaits(context, cell, state);
    this.#overdue = new Overdue(context, cell);
    state.whenSettled(() => this.#lockWaits.settled(this.#logNowMs, () => this.#mayReadNow(this.#host.leadership)));
    this.#watchers = new Watchers(({ address, reader }, id, result) =>
      context.answer(address, { kind: 'answers', cell, reader, index: state.applied.index, answers: [{ id, result }] }),
    );
    this.near = new FollowerReads(context, state, {
      applier: host.applier,
      heartbeat: host.heartbeat,
      isLeading: () => this.#mayReadNow(host.leadership),
      damaged: () => host.damaged(),
    });
    this.quorumReads = new QuorumReads(context, cell, {
      confirm: (round) => this.#confirm(round),
      logNowMs: this.#logNowMs,
      beforeAnswer: (command, from) => this.#announceIndex(command, from),
      moveTime: () => this.#moveTime(),
      grant: (request) => host.grant(request),
      watch: (id, command, from) => this.#watch(id, command, from),
      onLocked: (id, from) => this.#lockWaits.onLockedRead(id, from),
      wait: (id, command, from) => this.#lockWaits.addRead(id, command, from),
      damaged: () => host.damaged(),
    });
  }

  receive(from: Address, message: RequestMessage): void {
    if (this.#host.isSealed && (message.kind === 'forward' || message.kind === 'read'))
      return this.#close(from, message);
    switch (message.kind) {
      case 'forward':
        return this.#onWrites(message, from);
      case 'read':
        return this.#read(message, from);
      case 'followerRead':
        return this.near.read(message, from);
      case 'results':
      case 'answers':
      case 'nearAnswers':
      case 'notLeader':
      case 'leaderChanged':
      case 'cells':
      case 'overdue':
      case 'resultPart':
        return; // For the router of this peer, which listens on the same port.
      case 'fetchPart':
        return; // Held results outlive their replica.
      default:
        unreachable(message);
    }
  }

  /** Runs at the end of a turn: proposes the queued writes, and starts a round for waiting reads. */
  flush(): void {
    const { leadership } = this.#host;
    const room = this.#context.takesNoEntries ? undefined : leadership;
    this.proposalQueue.flush(room, this.#acceptor);
    if (leadership !== undefined && this.#canRead(leadership)) {
      this.quorumReads.beginRound(leadership.majority - 1, this.#state);
      this.#expireOn(leadership);
    }
  }

  onConfirmed(from: string, round: number): void {
    const { leadership } = this.#host;
    if (leadership === undefined || !this.#canRead(leadership)) return;
    this.quorumReads.onConfirmed(from, round, leadership.majority - 1, this.#state);
  }

  applied(index: number, groups: readonly AppliedGroup[]): void {
    this.proposalQueue.applied(index, groups, (group, session, sequence, to) => {
      const command = this.#operationAt(index, group, sequence);
      return command !== undefined && this.#lockWaits.addWrite(session, sequence, command, to);
    });
    this.#lockWaits.applied();
    this.quorumReads.applied(index, this.#state);
    this.#watchers.moved(this.#state);
  }

  #operationAt(index: number, group: number, sequence: number): Bytes | undefined {
    const { log } = this.#acceptor;
    const entry = index >= log.first && index <= log.end ? log.get(index) : undefined;
    const batch = entry?.kind === 'batch' ? parse(appliedBatch, entry.batch) : undefined;
    const found = batch?.ok ? batch.value.groups[group] : undefined;
    const operations = found && parse(appliedGroup, found.bytes, found.at, found.end);
    const operation = operations?.ok ? operations.value.operations.find((one) => one.sequence === sequence) : undefined;
    return operation?.command.bytes.subarray(operation.command.at, operation.command.end);
  }

  tick(): void {
    this.#lockWaits.tick();
    const { leadership, leader, expectsToLead } = this.#host;
    const now = this.#context.world.clock.monotonicMs();
    const beforeMs = expectsToLead ? now - waitingMs : now;
    this.#watchers.tick(this.#state, now);
    this.#sendAway(leader, beforeMs);
    if (leadership === undefined || !this.#canRead(leadership)) return;

    this.quorumReads.tick();
    this.#overdue.tick(() => this.#state.overdue(leadership.clock.nowMs));
    if (!this.#isWriting) this.#expire(leadership, 1);
  }

  /** Proposes batches without operations if keys have expired: each one removes a limited number of them. */
  #expire(leadership: Leadership, batches: number): void {
    const expiryMs = this.#state.nextExpiryMs();
    const isDue = expiryMs !== undefined && expiryMs <= leadership.clock.nowMs;
    if (!isDue || this.#context.takesNoEntries) return;
    this.#expiring = { batches, bytes: this.#state.size.bytes };
    for (let i = 0; i < batches; i++) this.proposalQueue.proposeTime(leadership);
  }

  /**
   * If many keys or fields have expired, the next batches follow at once. Keys that are locked by a transaction stay: the next
   * tick checks them again.
   */
  #expireOn(leadership: Leadership): void {
    if (this.#expiring === undefined || this.#isWriting) return;
    const { batches, bytes } = this.#expiring;
    this.#expiring = undefined;
    if (this.#state.size.bytes < bytes) this.#expire(leadership, Math.min(2 * batches, expiryBatchesMax));
  }

  /** Whether entries are in flight: they remove expired keys as well. */
  get #isWriting(): boolean {
    return this.#acceptor.log.end > this.#acceptor.chosen;
  }

  /** Redirects callers that have waited here since `beforeMs` or longer. */
  #sendAway(leader: Address, beforeMs: number): void {
    this.proposalQueue.sendAway(leader, beforeMs);
    this.quorumReads.redirectExpired(leader, beforeMs);
  }

  /** This replica does not lead any more. `leader` may do so. */
  onLeadershipLost(leader: Address): void {
    this.proposalQueue.onLeadershipLost(leader);
    this.quorumReads.restartRound();
    this.#lockWaits.end();
    if (leader !== '' && !this.#host.expectsToLead) this.#sendAway(leader, this.#context.world.clock.monotonicMs());
    this.#watchers.release(this.#state);
  }

  /** The keys of this cell belong to the one below, or are about to: callers are told so (CELL-19). */
  #close(from: Address, message: Extract<RequestMessage, { kind: 'forward' | 'read' }>): void {
    const { cell } = message;
    if (message.kind === 'read') {
      const answers = message.reads.map(({ id }) => ({ id, result: movedResult }));
      const { index } = this.#state.applied;
      return this.#context.answer(from, { kind: 'answers', cell, reader: message.reader, index, answers });
    }
    const closing = this.#state.closing(message.group);
    if (closing !== undefined) this.#context.answer(from, { kind: 'results', cell, ...closing });
  }

  #watch(id: number, bytes: Bytes, from: ReadOrigin): void {
    const request = parse(command, bytes);
    assert(request.ok && isFeed(request.value), 'a watcher did not ask for changes');
    const held = { state: this.#state, range: rangeOfConfig(this.#acceptor.config) };
    this.#watchers.add(request.value, from, id, held, this.#context.world.clock.monotonicMs());
  }

  #onWrites({ group, timeoutMs }: ForwardMessage, from: Address): void {
    const { expectsToLead, leader } = this.#host;
    if (!expectsToLead) return this.proposalQueue.redirect(group, from, leader);

    const { takesNoEntries, takesNoWrites } = this.#context;
    const isStuck = takesNoEntries || (takesNoWrites && !needsNoSpaceIn(group)) || !this.#host.hearsMajority;
    if (isStuck) return this.proposalQueue.redirect(group, from, '');

    const { declinedVotes } = this.#lockWaits;
    const admitted = declinedVotes === undefined ? group : withDeclinedVotes(group, declinedVotes);
    if (!this.proposalQueue.enqueue(admitted, from, timeoutMs))
      return this.proposalQueue.redirect(group, from, this.#context.address);
    this.#context.flushLater();
  }

  #read(message: ReadMessage, address: Address): void {
    const { reads, reader } = message;
    const from: ReadOrigin = { address, reader };
    const { leadership, expectsToLead, leader } = this.#host;
    if (!expectsToLead) return this.#redirectReads(message, address, leader);

    if (leadership !== undefined && this.#mayReadNow(leadership)) {
      if (reads.length === 1) this.#announceIndex(reads[0]!.command, from);
      this.quorumReads.readNow(reads, from, this.#state, () => leadership.lease.isValid());
      this.#context.flushLater();
      return;
    }

    if (!this.#host.hearsMajority || !this.quorumReads.take(reads, from))
      return this.#redirectReads(message, address, '');
    this.#context.flushLater();
  }

  /** A follower needs the chosen index before the answer to its read index, to reach the same state. */
  #announceIndex(command: Bytes, { address }: ReadOrigin): void {
    if (bytesEqual(command, readIndexCommand)) this.#host.leadership?.announceTo(address);
  }

  /** Answers a read under the lease, without a message; undefined if it has to be sent as one. */
  find(command: Get): Answer | undefined {
    const { leadership, isSealed } = this.#host;
    if (leadership === undefined || isSealed || !this.#trustsLease) return undefined;

    const answer = this.#canRead(leadership) ? this.#state.find(command, this.#logNowMs) : undefined;
    // The state was read before this check: if the lease is valid now, it was valid then (CELL-6).
    if (answer === undefined || !leadership.lease.isValid()) return undefined;

    this.quorumReads.byLease++;
    return answer;
  }

  isFollowing(leader: Address): boolean {
    const { accepted, promise } = this.#acceptor;
    return this.#host.leader === leader && this.#host.applier.mayLead && compareBallots(accepted, promise) === 0;
  }

  readerAt(leader: Address, index: number): Find | undefined {
    this.#host.applier.applyChosen();
    // CELL-26
    return this.isFollowing(leader) && this.#state.applied.index === index ? this.near.reader() : undefined;
  }

  #redirectReads(read: ReadMessage, from: Address, leader: Address): void {
    const message = notLeaderReply(read, leader);
    if (message !== undefined) this.#context.answer(from, message);
  }

  /** A pause of the machine stops the clocks of a lease. That does no harm if no other member could take over. */
  get #trustsLease(): boolean {
    return this.#context.policy.reads === 'lease' || this.#acceptor.config.members.length === 1;
  }

  /** Whether the leader may answer without asking others. */
  #mayReadNow(leadership: Leadership | undefined): boolean {
    if (leadership === undefined || !this.#trustsLease) return false;
    return this.#canRead(leadership) && leadership.lease.isValid();
  }

  /**
   * A leader answers from its state only if everything that it took over is applied. While a stop-sign is in its log it
   * does not answer: the stop-sign may be chosen without its knowledge, and then the next epoch decides (CELL-8).
   */
  #canRead(leadership: Leadership): boolean {
    const { isLeading, stopSign, adoptedEnd } = leadership;
    return isLeading && stopSign === undefined && this.#state.applied.index >= adoptedEnd;
  }

  #confirm(round: number): void {
    const { leadership } = this.#host;
    if (leadership === undefined) return;
    const { cell, epoch } = this.#acceptor.config;
    const message = { cell, epoch, from: this.#context.self, ballot: leadership.ballot, round } as const;
    for (const { member } of leadership.followers) this.#context.send(member, { kind: 'confirm', ...message });
  }

  /** An entry in flight is enough: it was not chosen yet when the read arrived. */
  #moveTime(): number | undefined {
    const { leadership } = this.#host;
    if (leadership === undefined || !this.#canRead(leadership)) return undefined;
    const { log, chosen } = this.#acceptor;
    return log.end > chosen ? log.end : this.proposalQueue.proposeTime(leadership);
  }
}
