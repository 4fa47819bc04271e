import type { Random } from '../../foundation/base/index.ts';
import type { Universe } from '../../foundation/world/simulated/index.ts';
import { packetBytes, retransmitTimeoutMs, windowPackets } from './limits.ts';
import type { Line } from './lines.ts';

interface Message {
  readonly arrive: () => void;
  hasArrived: boolean;
}

/** Fewer packets after a lost one do not make the sender repeat it at once. */
const fastRetransmitPackets = 4;

/**
 * One direction of a TCP or SCTP connection. Where packets are lost, it sends one congestion window in each round trip,
 * as Reno does, and a lost packet holds up all later messages.
 */
export class Flow {
  readonly #universe: Universe;
  readonly #from: Line;
  readonly #to: Line;
  readonly #random: Random;
  readonly #loss: number;
  readonly #inFlight: Message[] = [];
  #window = windowPackets.first;
  #isSlowStart = true;
  /** The round trip that is being filled, which may lie in the future. */
  #round = { startMs: Number.NEGATIVE_INFINITY, packets: 0, hasLoss: false };

  constructor(universe: Universe, from: Line, to: Line, random = universe.random) {
    this.#random = random;
    this.#universe = universe;
    this.#from = from;
    this.#to = to;
    this.#loss = Math.max(from.loss, to.loss);
  }

  send(bytes: number, arrive: () => void): void {
    const universe = this.#universe;
    if (this.#loss === 0) return this.#from.send(universe, this.#to, bytes, arrive);

    const { firstMs, lastMs, lost } = this.#schedule(Math.ceil(bytes / packetBytes));
    const roundTripMs = this.#from.roundTripMs(this.#to);
    const repairMs = roundTripMs + (bytes < fastRetransmitPackets * packetBytes ? retransmitTimeoutMs : 0);
    const message: Message = { arrive, hasArrived: false };
    this.#inFlight.push(message);

    const onTransmitted = (): void => {
      const completeMs = Math.max(universe.nowMs, lastMs + roundTripMs / 2) + (lost > 0 ? repairMs : 0);
      this.#at(completeMs, () => this.#deliver(message));
    };
    this.#at(firstMs, () => this.#from.send(universe, this.#to, bytes + lost * packetBytes, onTransmitted));
  }

  /** Returns when the window lets the first and the last packet go, and how many are lost. */
  #schedule(packets: number): { firstMs: number; lastMs: number; lost: number } {
    const { nowMs } = this.#universe;
    const roundTripMs = this.#from.roundTripMs(this.#to);
    let firstMs = nowMs;
    let lost = 0;

    for (let packet = 0; packet < packets; packet++) {
      const endMs = this.#round.startMs + roundTripMs;
      if (endMs <= nowMs || this.#round.packets >= this.#window) this.#nextRound(Math.max(nowMs, endMs));
      if (packet === 0) firstMs = this.#round.startMs;

      this.#round.packets++;
      if (!this.#random.chance(this.#loss)) continue;

      this.#round.hasLoss = true;
      lost++;
    }

    return { firstMs, lastMs: this.#round.startMs, lost };
  }

  #nextRound(startMs: number): void {
    const { hasLoss, packets } = this.#round;
    this.#round = { startMs, packets: 0, hasLoss: false };
    this.#isSlowStart &&= !hasLoss;

    if (hasLoss) this.#window = Math.max(windowPackets.least, Math.round(this.#window / 2));
    else if (packets >= this.#window) this.#window += this.#isSlowStart ? this.#window : 1;
  }

  #deliver(message: Message): void {
    message.hasArrived = true;
    while (this.#inFlight[0]?.hasArrived) this.#inFlight.shift()!.arrive();
  }

  #at(timeMs: number, run: () => void): void {
    if (timeMs > this.#universe.nowMs) this.#universe.after(timeMs - this.#universe.nowMs, run);
    else run();
  }
}
