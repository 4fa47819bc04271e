import { Caller } from '../chaos/caller.mjs';
import { pause } from '../chaos/cluster.mjs';

const thinkMs = 10;
const timeoutMs = 1_000;

/**
 * A client that writes through a single peer, one key after the other, and records when each write was sent and
 * answered.
 */
export class Probe {
  #served = [];
  #isOver = false;
  #peer;
  #running;

  constructor(peer) {
    this.#peer = peer;
    this.#running = this.#live();
  }

  end() {
    this.#isOver = true;
    return this.#running;
  }

  /** Returns when the first write sent after a given time was answered; infinity if none was. */
  firstServedAfter(ms) {
    return this.#served.find(({ sentMs }) => sentMs > ms)?.answeredMs ?? Number.POSITIVE_INFINITY;
  }

  /** Counts the writes that were sent and answered between two times. */
  servedWithin(fromMs, toMs) {
    return this.#served.filter(({ sentMs, answeredMs }) => sentMs > fromMs && answeredMs < toMs).length;
  }

  async untilServed(ms, limitMs) {
    while (this.firstServedAfter(ms) === Number.POSITIVE_INFINITY) {
      if (performance.now() - ms > limitMs) throw new Error(`nothing is answered through ${this.#peer.name}`);
      await pause(thinkMs);
    }
    return this.firstServedAfter(ms);
  }

  async #live() {
    let caller = new Caller({ peers: [this.#peer] }, 0, timeoutMs);
    for (let n = 0; !this.#isOver; n++) {
      const sentMs = performance.now();
      try {
        await caller.call('SET', `probe:${this.#peer.name}:${n % 100}`, String(n));
        this.#served.push({ sentMs, answeredMs: performance.now() });
        await pause(thinkMs);
      } catch (failed) {
        if (failed.mayHaveHappened === undefined) throw failed;
        caller.close();
        caller = new Caller({ peers: [this.#peer] }, 0, timeoutMs);
        await pause(thinkMs);
      }
    }
    caller.close();
  }
}
