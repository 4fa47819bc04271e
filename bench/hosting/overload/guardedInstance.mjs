import { FairShares } from '../../../dist/apps/hosting/index.js';

/** The fair shares before a simulated instance that answers in order. All requests come from one address. */
export class GuardedInstance {
  #shares = new FairShares();
  #work;
  /** The requests that the shares have let through, and those in the instance. */
  #decided = [];
  #sent = [];
  waiting = 0;
  refused = 0;

  /** `work` gets the times at which a request has arrived and is sent, and returns the time of its response. */
  constructor(work) {
    this.#work = work;
  }

  arrive(atMs, canGrow) {
    this.#shares.protection = { mode: 'act', canGrow };

    const ticket = this.#shares.enter('203.0.113.1', 'GET', '/', atMs);
    ticket.onDecided = () => this.#decided.push({ ticket, atMs });
    this.waiting++;

    if (ticket.state !== 'waiting') ticket.onDecided();
    this.#sendDecided(atMs);
  }

  advanceTo(nowMs) {
    while (this.#sent[0]?.doneMs <= nowMs) {
      const { ticket, doneMs } = this.#sent.shift();
      this.#shares.answer(ticket, doneMs);
      this.#sendDecided(doneMs);
    }

    this.#shares.tick(nowMs);
    this.#sendDecided(nowMs);
  }

  #sendDecided(nowMs) {
    while (this.#decided.length > 0) {
      const { ticket, atMs } = this.#decided.shift();
      this.waiting--;
      this.#shares.deliver(ticket, nowMs);

      if (ticket.state === 'refused') this.refused++;
      else this.#sent.push({ ticket, doneMs: this.#work(atMs, nowMs) });
    }
  }
}
