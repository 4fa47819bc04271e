import type { Random } from '../../foundation/base/index.ts';
import { joinersMin, joinRoundsMax, meetingPauseMax, meetingsMax, namedMax, ringsTriedMax } from './limits.ts';
import type { Member } from './member.ts';

/** The next meeting of two rings and the pause before it, counted in introductions. */
interface Meeting {
  readonly due: number;
  readonly pause: number;
}

/** The viewers of one site that watch one rendition and have a WebSocket. */
export class Site {
  readonly members = new Set<Member>();
  readonly #random: Random;
  /** Newcomers without contacts, and those that have got theirs, with the rounds since. */
  readonly #waiting = new Set<Member>();
  readonly #joining = new Map<Member, number>();
  /** The contacts of each newcomer, until it has a place. */
  readonly #contacts = new Map<Member, readonly Member[]>();
  /** By the viewer that stands for a ring, and the id of the one that it has met. */
  #meetings = new Map<Member, Map<string, Meeting>>();
  #introductions = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /** One viewer of each ring: the owner of stripe 0. While it plays by plain HTTP it has no rows, but counts itself. */
  get rings(): Member[] {
    return [...this.members].filter(
      ({ rows, isPlaced, report }) => rows.has(0) || (isPlaced && report.audience.viewers > 0),
    );
  }

  /** Makes a newcomer to a live rendition wait for contacts. */
  enqueue(member: Member): void {
    this.#waiting.add(member);
    this.#admit();
    if (this.#waiting.has(member)) member.send({ kind: 'queued' });
  }

  /** The member has a place on a ring, or has left. */
  dequeue(member: Member): void {
    this.#waiting.delete(member);
    if (this.#joining.delete(member)) this.#admit();

    const contacts = this.#contacts.get(member);
    this.#contacts.delete(member);
    if (contacts !== undefined) this.#meetNewRings(member, contacts);
  }

  round(): void {
    for (const [member, rounds] of this.#joining)
      if (rounds < joinRoundsMax) this.#joining.set(member, rounds + 1);
      else this.#joining.delete(member);
    this.#admit();
  }

  /** If there are several rings, each meets another one. Rings that stay apart, as in two subnets, meet ever more rarely. */
  introduceRings(): void {
    const { rings } = this;
    this.#introductions++;
    this.#meetings = new Map(rings.length < 2 ? [] : rings.map((one) => [one, this.#meetings.get(one) ?? new Map()]));

    for (const [member, meetings] of this.#meetings) {
      const due = rings.filter((one) => one !== member && (meetings.get(one.id)?.due ?? 0) <= this.#introductions);
      if (due.length === 0) continue;

      const strangers = due.filter(({ id }) => !meetings.has(id));
      const other = this.#random.pick(strangers.length > 0 ? strangers : due);
      const last = meetings.get(other.id);
      const pause = last === undefined ? 1 : Math.min(2 * last.pause, meetingPauseMax);
      meetings.set(other.id, { due: this.#introductions + pause, pause });
      if (meetings.size > meetingsMax) meetings.delete(meetings.keys().next().value!);
      this.#name(member, [other]);
    }
  }

  /** A viewer has few links, so the number of joiners grows with the number of viewers that can take them in. */
  #admit(): void {
    if (this.#waiting.size === 0) return;
    const placed = [...this.members].filter(({ isPlaced }) => isPlaced);
    const joinersMax = placed.length === 0 ? 1 : Math.max(joinersMin, placed.length / 2);
    for (const member of this.#waiting) {
      if (this.#joining.size >= joinersMax) return;
      this.#waiting.delete(member);
      this.#joining.set(member, 0);

      const contacts = this.#contactsAmong(placed);
      this.#contacts.set(member, contacts);
      this.#name(member, contacts);
    }
  }

  /** Newcomers of one subnet that have failed to reach their contacts at the same time each start a ring. */
  #meetNewRings(member: Member, contacts: readonly Member[]): void {
    const { rings } = this;
    const untried = rings.filter((one) => one !== member && !contacts.includes(one));
    if (rings.includes(member) && untried.length > 0) this.#name(member, untried.slice(-ringsTriedMax));
  }

  /** The newcomer may reach only one of several rings, so each is among its contacts. */
  #contactsAmong(placed: Member[]): readonly Member[] {
    const { rings } = this;
    const some = this.#random.shuffle(placed).slice(0, namedMax);
    return rings.length < 2 ? some : [...new Set([...some, ...this.#random.shuffle(rings).slice(0, ringsTriedMax)])];
  }

  #name(member: Member, contacts: readonly Member[]): void {
    member.send({ kind: 'contacts', rendition: member.report.rendition, viewers: contacts.map(({ id }) => id) });
  }
}
