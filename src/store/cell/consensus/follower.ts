import type { Member } from '../cellConfig.ts';
import type { Ballot } from './ballot.ts';
import type { Entry } from './entry.ts';

/** The log of a member, as it described it in its promise. */
export interface Promised {
  readonly isWhole: boolean;
  readonly accepted: Ballot;
  readonly end: number;
  readonly chosen: number;
  readonly first: number;
  readonly entries: readonly Entry[];
}

/** A leader's view of another member. */
export class Follower {
  readonly member: Member;
  promised: Promised | undefined;
  /** The log of the ballot and every entry since were sent. The follower notices if one of them was lost. */
  isSynced = false;
  /** The highest index that it reported as chosen. */
  chosen = 0;
  /** The chosen index that it was last sent with `announceTo`. */
  announced = 0;
  /** Everything up to this index is synced there in this ballot. */
  acked = 0;
  /** When it last made progress, or was last sent what it lacks. */
  progressMs = 0;

  constructor(member: Member) {
    this.member = member;
  }
}
