import { Caller } from '../chaos/caller.mjs';

const thinkMs = 8;
const timeoutMs = 10_000;
const tryMs = 2_000;
const keys = 50;

export function pause(ms) {
  return new Promise((done) => setTimeout(done, ms));
}

/** A client that retries failed operations, and records how long each operation took with all its retries. */
export class Patient {
  taken = [];
  retries = 0;
  errors = 0;
  #kept = new Map();
  #caller;
  #cluster;
  #isOver = false;
  #running;
  #keyOf;

  /** `keyOf` gives the key of each operation by its number. */
  constructor(cluster, index, keyOf = (n) => `growth:${index}:${n % keys}`) {
    this.#cluster = cluster;
    this.#keyOf = keyOf;
    this.#caller = new Caller(cluster, index, tryMs);
    this.#running = this.#live();
  }

  /** Starts a new phase. */
  begin() {
    this.taken = [];
    this.retries = 0;
    this.errors = 0;
  }

  async end() {
    this.#isOver = true;
    await this.#running;
  }

  /** Reads all acknowledged writes, and counts the missing ones. */
  async countLost() {
    const caller = new Caller(this.#cluster, 0);
    let lost = 0;
    for (const [key, value] of this.#kept) if ((await caller.call('GET', key)) !== value) lost++;
    caller.close();
    return lost;
  }

  async #live() {
    for (let n = 0; !this.#isOver; n++) {
      const key = this.#keyOf(n);
      const startedMs = performance.now();
      // Putting the same value again changes nothing, so a retry is safe whatever the outcome was.
      const isDone = await this.#persist(n % 2 === 0 ? ['SET', key, String(n)] : ['GET', key], startedMs + timeoutMs);
      if (isDone && n % 2 === 0) this.#kept.set(key, String(n));
      if (isDone) this.taken.push(performance.now() - startedMs);
      else this.errors++;
      await pause(thinkMs);
    }
    this.#caller.close();
  }

  async #persist(words, deadlineMs) {
    while (performance.now() < deadlineMs) {
      try {
        await this.#caller.call(...words);
        return true;
      } catch (failed) {
        if (failed.mayHaveHappened === undefined) throw failed;
        this.retries++;
        await this.#caller.turn();
      }
    }
    return false;
  }
}
