import type { Key } from '../../../foundation/base/index.ts';
import { levelFor } from '../../../foundation/base/index.ts';
import type { PeerId, PeerInfo, View } from '../../../foundation/membership/index.ts';
import { type CellConfig, isMember, type Member, sameMembers } from '../cellConfig.ts';
import { changesMax, hintVersion } from '../cellHint.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import { type Ballot, noBallot, sameBallot } from '../consensus/ballot.ts';
import type { Leadership } from '../consensus/leadership.ts';
import { reachFailpoint } from '../failpoints.ts';
import {
  learnerHeardMs,
  learnerLagMax,
  learnerPatienceMsMax,
  learnerStuckMs,
  mergeRequestMs,
  planMs,
  roundLateMs,
  shunnedFirstMs,
  shunnedMs,
  usualReplicas,
} from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import { membersChange } from './membersChange.ts';
import { type Placement, place } from './placement.ts';
import { replicasFor } from './replicationFactor.ts';
import { addsSpares } from './spareCopies.ts';

interface Learner {
  readonly member: Member;
  /** The chosen index when it was last heard; undefined before it has any state. */
  chosen: number | undefined;
  heardMs: number;
  /** When it last made progress, or was first asked to. */
  movedMs: number;
  /** The last position in a snapshot that it asked for. */
  fedUpTo: readonly [range: number, after: Key];
}

interface CellNow {
  readonly isHeld: boolean;
  readonly isHeard: (peer: PeerId) => boolean;
  readonly bytes: number;
  readonly level: number;
  readonly isMajorityFull: () => boolean;
}

/**
 * Runs on the leader and changes the members of its cell by stop-signs. It feeds learners before they get a vote,
 * replaces dead members and lets leaving ones go (docs/internals/cell.md, reconfiguration).
 */
export class Reconfigurer {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #learners = new Map<PeerId, Learner>();
  /** When each peer that the overlay reports as dead was first seen so, by the clock here. */
  readonly #deadSinceMs = new Map<string, number>();
  #planMs = 0;
  /** How much older the last report of a learner may be, because this peer has stalled since its last plan. */
  #patienceMs = 0;
  #leadsSinceMs = 0;
  /** The planned members, if they differ from those of the epoch. */
  #wanted: readonly Member[] | undefined;
  /** Peers that must come back before a member may leave. */
  #awaited: readonly PeerId[] = [];
  #hasPlan = false;
  /** The cell has fewer members than it should, so each further copy may be its last one some day. */
  #isShort = false;
  #aligned: { readonly members: readonly Member[]; readonly untilMs: number } | undefined;
  /** Peers that failed to fetch a copy, and until when others are preferred. */
  readonly #avoidedUntilMs = new Map<PeerId, number>();
  /** The next pause for such a peer while the cell cannot do without it. */
  #retryMs = shunnedFirstMs;
  /** The ballot of the last hint, the members that it named, and the number of changes since. */
  #published = noBallot;
  #publishedEpoch = 0;
  #addresses = '';
  #isFull = false;
  #isMajorityFull = false;
  #changes = 0;

  constructor(context: ReplicaContext, acceptor: Acceptor) {
    this.#context = context;
    this.#acceptor = acceptor;
  }

  get learners(): readonly Member[] {
    return [...this.#learners.values()].map(({ member }) => member);
  }

  /** A description of the repair in progress; empty if there is none. */
  get repairs(): string {
    if (this.#awaited.length > 0)
      return `a member can leave when ${this.#awaited.join(' and ')} ${this.#awaited.length === 1 ? 'is' : 'are'} back`;
    if (this.#wanted === undefined) return '';

    const { members } = this.#acceptor.config;
    const added = this.#wanted.filter(({ id }) => !members.some((member) => member.id === id));
    const removed = members.filter(({ id }) => !this.#wanted!.some((member) => member.id === id));
    const words: string[] = [];
    if (added.length > 0) words.push(`adding ${added.map(({ id }) => id).join(', ')}`);
    if (removed.length > 0) words.push(`removing ${removed.map(({ id }) => id).join(', ')}`);
    return words.join('; ');
  }

  /** Describes the learners that stay without a vote, as long as a recovery could not use their copies. */
  get incompleteCopies(): string {
    const isWanted = (peer: PeerId): boolean => this.#wanted?.some(({ id }) => id === peer) === true;
    const lacking = [...this.#learners].filter(
      ([id, { chosen }]) => !isWanted(id) && (chosen === undefined || chosen + 1 < this.#acceptor.log.first),
    );

    return lacking.length === 0 ? '' : `copying to ${lacking.map(([id]) => id).join(', ')}`;
  }

  /** Whether the peer is a member or learner of the cell, or may be: before the first plan that is unknown. */
  isKnown(peer: PeerId): boolean {
    const isPlanned = this.#learners.has(peer) || isMember(this.#acceptor.config, peer);

    return !this.#hasPlan || isPlanned || (this.#isShort && this.#mayReturn(peer));
  }

  /** CELL-27: a learner that comes back asks for entries before a plan has it again. */
  #mayReturn(peer: PeerId): boolean {
    const status = this.#context.view()?.peers.find(({ id }) => id === peer)?.status;

    return status === 'alive' || status === 'suspected' || status === 'dead';
  }

  /** A learner asked for more: it has everything up to `chosen`. */
  onLearnerProgress(peer: PeerId, hasState: boolean, chosen: number): void {
    const learner = this.#learners.get(peer);
    if (learner === undefined) return;
    if (hasState && chosen !== learner.chosen) learner.movedMs = this.#context.nowMs();
    learner.chosen = hasState ? chosen : undefined;
    learner.heardMs = this.#context.nowMs();
  }

  /** A learner asks for rows of a snapshot, which may take long. One that starts over and over makes no progress. */
  onLearnerPull(peer: PeerId, range: number, after: Key): void {
    const learner = this.#learners.get(peer);
    if (learner === undefined) return;
    const [lastRange, lastAfter] = learner.fedUpTo;
    if (range < lastRange || (range === lastRange && after <= lastAfter)) return;
    learner.fedUpTo = [range, after];
    learner.movedMs = this.#context.nowMs();
  }

  /** A learner must wait because it is receiving copies of other cells first. That does not count against it. */
  onLearnerWaiting(peer: PeerId): void {
    const learner = this.#learners.get(peer);
    if (learner !== undefined) learner.movedMs = this.#context.nowMs();
  }

  /**
   * This replica was elected. What an earlier leadership of it saw is outdated: another leader may have sent learners
   * away since, and they deleted their copies.
   */
  begin(ballot: Ballot): void {
    this.#learners.clear();
    this.#wanted = undefined;
    this.#hasPlan = false;
    this.#isMajorityFull = false;
    this.#leadsSinceMs = this.#context.nowMs();
    this.publish(ballot);
  }

  /** Publishes the members and the leader of the cell. */
  publish(ballot: Ballot): void {
    const { self, address } = this.#context;
    const isDiskFull = this.#context.isDiskFull || this.#isMajorityFull;
    const { config } = this.#acceptor;
    const isSame = sameBallot(ballot, this.#published) && config.epoch === this.#publishedEpoch;
    this.#changes = isSame ? this.#changes + 1 : 0;
    this.#published = ballot;
    this.#publishedEpoch = config.epoch;

    // The last possible change of a ballot cannot be corrected any more, so it must not report a full disk.
    const isFull = isDiskFull && this.#changes < changesMax;
    this.#isFull = isDiskFull;

    // Members may have restarted at another address since they got their votes.
    const members = this.#placed(config.members);
    this.#addresses = textOf(members);

    const hint = {
      ...config,
      members,
      learners: this.#placed(this.learners),
      leader: self,
      leaderAddress: address,
      isFull,
    };
    this.#context.publish(hint, hintVersion(config, ballot, this.#changes));
  }

  #placed(members: readonly Member[]): readonly Member[] {
    return members.map((member) => ({ id: member.id, address: this.#context.addressOf(member) }));
  }

  /** Requests these members for a limited time, so that the cell can be merged. */
  matchMembers(members: readonly Member[]): void {
    this.#aligned = { members, untilMs: this.#context.nowMs() + mergeRequestMs };
  }

  /**
   * Plans the members periodically. While `isHeld`, during a merge, they stay the same. A member that `isHeard` is not
   * dead, whatever the overlay still reports. `bytes`: the size of the cell.
   */
  tick(leadership: Leadership, { isHeld, isHeard, bytes, level, isMajorityFull }: CellNow): void {
    const now = this.#context.nowMs();
    const view = this.#context.view();
    if (view === undefined || now - this.#planMs < planMs) return;

    const lateMs = now - Math.max(this.#planMs, this.#leadsSinceMs) - planMs;
    this.#patienceMs = lateMs > roundLateMs ? Math.min(2 * lateMs, learnerPatienceMsMax) : 0;
    this.#planMs = now;

    const lost = this.#findLost(view, now, isHeard);
    const { config } = this.#acceptor;
    const { self, policy, replicaTarget } = this.#context;
    const hasRecords = level >= levelFor.reservedCell;
    const usual = hasRecords ? replicaTarget.for(config.members.length, this.#leadsSinceMs) : policy.replicas;
    const replicas = replicasFor(config.degrees, usual);
    const requested = this.#alignment(view, lost, now);
    const wanted = requested ?? place({ config, peers: this.#willing(view, now), lost, leader: self, replicas });
    const isTurn =
      !addsSpares(config, wanted, view) || this.#context.spareCopies.claim({ cell: config.cell, bytes }, now);
    const plan = isTurn ? wanted : { members: config.members, learners: [], awaited: [] };
    const isNews = this.#setLearners(plan.learners) || this.#addresses !== textOf(this.#placed(config.members));
    this.#isMajorityFull = isMajorityFull();
    if (isNews || this.#isFull !== (this.#context.isDiskFull || this.#isMajorityFull)) this.publish(leadership.ballot);

    // Copies from an earlier leader's plan may stay until it is known whether they are wanted.
    this.#hasPlan = isTurn && !(hasRecords && replicaTarget.isAwaited);
    this.#isShort = plan.members.length < replicas;
    this.#awaited = plan.awaited;
    this.#wanted = sameMembers(plan.members, config.members) ? undefined : plan.members;
    this.#invite(leadership, now);

    if (this.#wanted !== undefined && !isHeld && leadership.stopSign === undefined && this.#areReady(now)) {
      const { cell, epoch } = config;
      const next: CellConfig = { ...config, epoch: epoch + 1, members: this.#wanted };
      this.#context.world.log.note('info', 'cell', () => `cell ${cell}: ${this.repairs} (epoch ${epoch + 1})`);
      leadership.propose({ kind: 'stopSign', config: next });

      // A requested change is no repair: its reason is known where it was requested.
      if (requested === undefined) this.#context.noteMembersChange(membersChange(config, next, view, lost, replicas));
      reachFailpoint(this.#context.world.log, 'members/2 proposed');
    }
  }

  /** All peers except planned learners that received nothing for a long time, whatever the reason. */
  #willing({ peers }: View, now: number): readonly PeerInfo[] {
    for (const learner of this.#learners.values()) {
      const { id } = learner.member;
      const isWanted = this.#wanted?.some((member) => member.id === id) === true;
      if (!isWanted || this.#isReady(id, now)) learner.movedMs = now;
      else if (now - learner.movedMs >= learnerStuckMs) this.#avoidedUntilMs.set(id, now + this.#nextPauseMs(peers));
    }
    for (const [id, untilMs] of this.#avoidedUntilMs) if (now >= untilMs) this.#avoidedUntilMs.delete(id);
    if (this.#avoidedUntilMs.size === 0) return peers;
    return peers.filter(({ id }) => isMember(this.#acceptor.config, id) || !this.#avoidedUntilMs.has(id));
  }

  /** Returns how long a stuck learner is avoided. A small system has no other peer, so it asks again soon. */
  #nextPauseMs(peers: readonly PeerInfo[]): number {
    if (peers.filter(({ status }) => status === 'alive').length > usualReplicas) return shunnedMs;

    const pauseMs = this.#retryMs;
    this.#retryMs = Math.min(2 * pauseMs, shunnedMs);
    return pauseMs;
  }

  /** The members that a merge needs, if all of them are available. */
  #alignment({ peers }: View, lost: ReadonlySet<PeerId>, now: number): Placement | undefined {
    const { members, untilMs } = this.#aligned ?? { members: [], untilMs: 0 };
    const isThere = (id: PeerId): boolean => peers.some((peer) => peer.id === id && peer.status === 'alive');
    if (now >= untilMs || !members.every(({ id }) => isThere(id) && !lost.has(id))) return undefined;
    const learners = members.filter(({ id }) => !isMember(this.#acceptor.config, id));
    return { members, learners, awaited: [] };
  }

  #findLost(view: View, now: number, isHeard: (peer: PeerId) => boolean): ReadonlySet<PeerId> {
    // Stored with the latest version of its status: a peer that came back while another replica led has a newer one.
    const dead = new Map<PeerId, string>();
    const known = new Set<PeerId>();
    for (const { id, status, generation, revision } of view.peers) {
      known.add(id);
      if (status === 'dead') dead.set(id, `${id} ${generation} ${revision}`);
    }

    // A member that is missing in the view is dead as well: its name may have a new incarnation.
    for (const { id } of this.#acceptor.config.members) if (!known.has(id)) dead.set(id, id);
    for (const id of dead.keys()) if (id === this.#context.self || isHeard(id)) dead.delete(id);

    const deaths = new Set(dead.values());
    for (const death of this.#deadSinceMs.keys()) if (!deaths.has(death)) this.#deadSinceMs.delete(death);
    for (const death of deaths) if (!this.#deadSinceMs.has(death)) this.#deadSinceMs.set(death, now);

    const { memberDeadMs } = this.#context.policy;
    const isLost = (death: string): boolean => now - this.#deadSinceMs.get(death)! >= memberDeadMs;
    return new Set([...dead].filter(([, death]) => isLost(death)).map(([id]) => id));
  }

  #setLearners(members: readonly Member[]): boolean {
    let isChanged = false;
    for (const id of [...this.#learners.keys()]) {
      if (members.some((member) => member.id === id)) continue;
      this.#learners.delete(id);
      isChanged = true;
    }

    for (const member of members) {
      if (this.#learners.has(member.id)) continue;
      const heardMs = Number.NEGATIVE_INFINITY;
      this.#learners.set(member.id, {
        member,
        chosen: undefined,
        heardMs,
        movedMs: this.#context.nowMs(),
        fedUpTo: [0, ''],
      });
      isChanged = true;
    }

    if (isChanged && members.length > 0) reachFailpoint(this.#context.world.log, 'members/1 learners wanted');
    return isChanged;
  }

  /** Members that do not answer may have no replica. Inviting them like learners does no harm if they have one. */
  #invite(leadership: Leadership, now: number): void {
    const { config } = this.#acceptor;
    const header = { cell: config.cell, epoch: config.epoch, from: this.#context.self };
    for (const { member, heardMs } of this.#learners.values()) {
      if (now - heardMs >= learnerHeardMs) this.#context.send(member, { ...header, kind: 'invite', config });
    }
    for (const { member, promised } of leadership.followers) {
      if (promised === undefined) this.#context.send(member, { ...header, kind: 'invite', config });
    }
  }

  /** Whether all new members have the state and lack almost nothing, so that the change does not interrupt service. */
  #areReady(now: number): boolean {
    return this.#wanted!.every(({ id }) => isMember(this.#acceptor.config, id) || this.#isReady(id, now));
  }

  #isReady(id: PeerId, now: number): boolean {
    const { chosen, heardMs } = this.#learners.get(id) ?? { chosen: undefined, heardMs: 0 };
    return chosen !== undefined && this.#isLittleBehind(chosen) && now - heardMs <= learnerHeardMs + this.#patienceMs;
  }

  /**
   * An entry that absorbs a cell is larger than it looks: a learner that lacks it may also lack the seal of the upper
   * cell, and then all of that cell.
   */
  #isLittleBehind(chosen: number): boolean {
    const { log, chosen: upTo } = this.#acceptor;
    if (upTo - chosen > learnerLagMax || chosen + 1 < log.first) return false;
    return log.slice(chosen + 1, upTo, Number.POSITIVE_INFINITY).every(({ kind }) => kind !== 'absorb');
  }
}

function textOf(members: readonly Member[]): string {
  return members.map(({ address }) => address).join(' ');
}
