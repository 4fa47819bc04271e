import type { PeerId } from '../../../foundation/membership/index.ts';
import { beatMs, hearingMs, roundLateMs } from '../limits.ts';
import { type Ballot, compareBallots, noBallot, sameBallot } from './ballot.ts';

/** The state that a member reports in the election. */
interface Candidacy {
  readonly ballot: Ballot;
  readonly hasQuorum: boolean;
  readonly promise: Ballot;
}

interface Heard {
  readonly ballot: Ballot;
  readonly hasQuorum: boolean;
  /** When the answer counts as heard: later than now if answers are expected to be late. */
  atMs: number;
}

/**
 * Ballot leader election (Ng, Haridi, Carbone: Omni-Paxos, 2023) of one member in one epoch. Each member has a ballot
 * and hears those of the others. The leader is the highest ballot of a member that hears a majority. A member that no
 * longer hears the leader draws a higher ballot. So a leader is found as long as one member hears a majority, whichever
 * other links are cut.
 */
export class Election {
  readonly #self: PeerId;
  readonly #majority: number;
  readonly #heard = new Map<PeerId, Heard>();
  #ballot: Ballot;
  #leader: Ballot;
  #hasQuorum = false;
  #lastRoundMs: number;
  /**
   * Total time in which this member was stalled. It could not receive messages then, so that time does not count as
   * silence of others.
   */
  #stoodStillMs = 0;
  /** Silence proves nothing before this time, because this member has only just begun to listen. */
  #patientUntilMs: number;
  /**
   * This member led before it restarted, as far as the members that answer know: any majority includes one that would
   * have promised a later leader. Then it need not wait for a leader that may still be alive.
   */
  #mayResume: boolean;

  /**
   * `floor` is the highest ballot that this member promised. Its holder counts as the leader until it is found to be
   * gone.
   */
  constructor(self: PeerId, members: number, floor: Ballot, nowMs: number) {
    this.#self = self;
    this.#majority = (members >>> 1) + 1;
    this.#ballot = { n: 0, member: self };
    this.#leader = floor;
    this.#lastRoundMs = nowMs;
    this.#patientUntilMs = members === 1 ? nowMs : nowMs + hearingMs;
    this.#mayResume = floor.member === self;
  }

  /** The ballot with which this member runs for leader. */
  get ballot(): Ballot {
    return this.#ballot;
  }

  /** The highest ballot that was elected, as far as this member knows. */
  get leader(): Ballot {
    return this.#leader;
  }

  get hasQuorum(): boolean {
    return this.#hasQuorum;
  }

  /** Whether this member hears a majority, or has listened for too short a time to say that it does not. */
  mayHearMajority(nowMs: number): boolean {
    return this.#hasQuorum || nowMs < this.#patientUntilMs;
  }

  /**
   * Handles an answer to a heartbeat, which proves that the link works both ways. `promise` is the highest ballot that
   * the other member has promised.
   */
  hear(from: PeerId, { ballot, hasQuorum, promise }: Candidacy, nowMs: number): void {
    if (compareBallots(promise, this.#leader) > 0) this.#mayResume = false;
    const atMs = Math.max(this.#listenedMs(nowMs), this.#heard.get(from)?.atMs ?? 0);
    this.#heard.set(from, { ballot, hasQuorum, atMs });
  }

  /** Answers of a member may be late by `lateMs`. If it was heard until now, its silence counts only after that. */
  expectLate(member: PeerId, lateMs: number, nowMs: number): void {
    const heard = this.#heard.get(member);
    if (heard === undefined || !this.hears(member, nowMs)) return;
    heard.atMs = Math.max(heard.atMs, this.#listenedMs(nowMs) + lateMs);
  }

  /**
   * A member has sent a busy signal. A leader that turns busy early in an epoch has not shown yet that it hears a
   * majority, so a member that has only begun to listen keeps waiting for it.
   */
  awaitBusy(member: PeerId, nowMs: number): void {
    const mayBeLeader = this.#leader.member === member || sameBallot(this.#leader, noBallot);
    if (mayBeLeader && nowMs < this.#patientUntilMs) this.#patientUntilMs = nowMs + hearingMs;
  }

  /** A ballot was promised: its holder counts as the leader until it is found to be gone. */
  observe(ballot: Ballot): void {
    if (compareBallots(ballot, this.#leader) > 0) this.#leader = ballot;
  }

  /** Draws a ballot above all known ones and treats it as elected: for a member that was handed the lead. */
  campaign(): Ballot {
    this.#ballot = { n: this.#leader.n + 1, member: this.#self };
    this.#leader = this.#ballot;
    return this.#ballot;
  }

  /**
   * This member is alive and hears a majority, but its elected ballot cannot lead any more. It stops showing that
   * ballot, or all others would wait for it forever.
   */
  withdraw(): void {
    this.#ballot = { n: 0, member: this.#self };
  }

  /** Whether the member was heard within the last rounds. */
  hears(member: PeerId, nowMs: number): boolean {
    const heard = this.#heard.get(member);
    return heard !== undefined && this.#silenceMs(heard, nowMs) <= hearingMs;
  }

  /**
   * Ends a round and returns the ballot that it elected, if any. `mayLead` is false for a replica that is not whole.
   */
  endRound(nowMs: number, mayLead: boolean): Ballot | undefined {
    // A round that ends very late means that this peer was stalled: the others may have answered all the time.
    if (nowMs - this.#lastRoundMs > roundLateMs) this.#patientUntilMs = nowMs + hearingMs;
    this.#stoodStillMs += Math.max(0, nowMs - this.#lastRoundMs - beatMs);
    this.#lastRoundMs = nowMs;

    let heardCount = 1;
    let best: Ballot = noBallot;
    for (const heard of this.#heard.values()) {
      if (this.#silenceMs(heard, nowMs) > hearingMs) continue;
      heardCount++;
      if (heard.hasQuorum && compareBallots(heard.ballot, best) > 0) best = heard.ballot;
    }

    const hears = heardCount >= this.#majority;
    this.#hasQuorum = hears && mayLead;
    if (this.#hasQuorum && compareBallots(this.#ballot, best) > 0) best = this.#ballot;
    return hears ? this.#decide(best, nowMs) : undefined;
  }

  #silenceMs({ atMs }: Heard, nowMs: number): number {
    return this.#listenedMs(nowMs) - atMs;
  }

  /** The time without the stalls of this member, including one that no round has measured yet. */
  #listenedMs(nowMs: number): number {
    return Math.min(nowMs, this.#lastRoundMs + roundLateMs) - this.#stoodStillMs;
  }

  #decide(best: Ballot, nowMs: number): Ballot | undefined {
    const order = compareBallots(best, this.#leader);
    if (order > 0 && best.n > 0) {
      this.#leader = best;
      return best;
    }
    // A new ballot is shown to all for one round before it can be elected: the higher of two draws wins.
    if (order < 0 || sameBallot(best, noBallot) || best.n === 0) this.#draw(nowMs);
    return undefined;
  }

  #draw(nowMs: number): void {
    if ((nowMs < this.#patientUntilMs && !this.#mayResume) || !this.#hasQuorum) return;
    if (this.#ballot.n <= this.#leader.n) this.#ballot = { n: this.#leader.n + 1, member: this.#self };
  }
}
