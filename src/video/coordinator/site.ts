import type { Random } from '../../base/index.ts';
import { joinersMin, joinRoundsMax, namedMax } from './limits.ts';
import type { Member } from './member.ts';

/** The viewers behind one public address that watch one rendition and have a WebSocket. */
export class Site {
  readonly members = new Set<Member>();
  readonly #random: Random;
  /** Newcomers without contacts, and those that have got theirs, with the rounds since. */
  readonly #waiting = new Set<Member>();
  readonly #joining = new Map<Member, number>();

  constructor(random: Random) {
    this.#random = random;
  }

  /** One viewer of each ring: the owner of stripe 0. */
  get rings(): Member[] {
    return [...this.members].filter(({ rows }) => rows.has(0));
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
  }

  round(): void {
    for (const [member, rounds] of this.#joining)
      if (rounds < joinRoundsMax) this.#joining.set(member, rounds + 1);
      else this.#joining.delete(member);
    this.#admit();
  }

  /** If there are several rings, each meets another one. */
  introduceRings(): void {
    const { rings } = this;
    if (rings.length < 2) return;
    for (const member of rings) this.#name(member, [this.#random.pick(rings.filter((other) => other !== member))]);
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
      this.#name(member, this.#random.shuffle(placed).slice(0, namedMax));
    }
  }

  #name(member: Member, contacts: readonly Member[]): void {
    member.send({ kind: 'contacts', rendition: member.report.rendition, viewers: contacts.map(({ id }) => id) });
  }
}
