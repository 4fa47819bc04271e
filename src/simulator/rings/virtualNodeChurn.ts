import type { Random } from '../../foundation/base/index.ts';
import { ringSeatsEveryMs, ringSeatsMax } from '../limits.ts';
import type { RingPeers } from './ringPeers.ts';

/** Ring peers that add and remove virtual nodes while they run. */
export class VirtualNodeChurn {
  readonly #subject: RingPeers;
  readonly #random: Random;
  #isGoing = false;

  /** `random` decides which peers do so. */
  constructor(subject: RingPeers, random: Random) {
    this.#subject = subject;
    this.#random = random;
  }

  start(): void {
    this.#isGoing = true;
    const { universe } = this.#subject;
    const move = (): void => {
      if (!this.#isGoing) return;
      this.#move();
      universe.after(this.#random.fraction() * 2 * ringSeatsEveryMs, move);
    };
    move();
  }

  stop(): void {
    this.#isGoing = false;
  }

  #move(): void {
    const { residents } = this.#subject;
    if (residents.length === 0) return;

    const seat = this.#random.pick(residents);
    const others = this.#subject.seatsOf(seat.host);
    const mayGoOn = others.length < ringSeatsMax && residents.some(({ view }) => view.predecessor !== undefined);
    if (others.length > 1 && this.#random.chance(0.5)) this.#subject.giveUpSeat(seat);
    else if (mayGoOn) this.#subject.takeSeat(seat.host, this.#random);
  }
}
