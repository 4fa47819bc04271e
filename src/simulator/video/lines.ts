import type { Access, Universe } from '../../foundation/world/simulated/index.ts';
import { accessDelayMs, localDelayMs, localRate, negligibleMs } from './limits.ts';

/** The rates of an access line, in bytes per second. */
export interface LineRates {
  readonly up: number;
  readonly down: number;
  /** The share of packets that are lost between this line and any other. Default: none. */
  readonly loss?: number;
  /** The one-way delay to the backbone. Default: a random one. */
  readonly delayMs?: number;
}

/** An access line with one queue in each direction. */
export class Line {
  readonly #rates: LineRates;
  readonly #delayMs: number;
  #upFreeMs = 0;
  #downFreeMs = 0;

  constructor(rates: LineRates, delayMs: number) {
    this.#rates = rates;
    this.#delayMs = delayMs;
  }

  get loss(): number {
    return this.#rates.loss ?? 0;
  }

  roundTripMs(other: Line): number {
    return 2 * (this.#delayMs + other.#delayMs);
  }

  /** Sends bytes through both queues. Messages between two lines keep their order. */
  send(universe: Universe, to: Line, bytes: number, arrive: () => void): void {
    const startMs = Math.max(this.#upFreeMs, universe.nowMs);
    this.#upFreeMs = startMs + (bytes * 1_000) / this.#rates.up;
    universe.after(this.#upFreeMs + this.#delayMs + to.#delayMs - universe.nowMs, () => {
      const transferMs = (bytes * 1_000) / to.#rates.down;
      // This saves an event for most messages.
      if (transferMs < negligibleMs && to.#downFreeMs < universe.nowMs) return arrive();
      to.#downFreeMs = Math.max(to.#downFreeMs, universe.nowMs) + transferMs;
      universe.after(to.#downFreeMs - universe.nowMs, arrive);
    });
  }
}

export function localLine(): Line {
  return new Line({ up: localRate, down: localRate }, localDelayMs / 2);
}

/** The viewers behind one public address. `blocked`: its router drops UDP. */
export class Site {
  readonly address: string;
  readonly line: Line;
  readonly access: Access | 'blocked';

  constructor(universe: Universe, address: string, rates: LineRates, access: Site['access']) {
    this.address = address;
    this.line = new Line(rates, rates.delayMs ?? universe.random.between(accessDelayMs.least, accessDelayMs.most));
    this.access = access;
  }
}
