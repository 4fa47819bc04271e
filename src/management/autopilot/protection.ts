import { guessersMax } from './limits.ts';

/** Loops that act at the ports of a peer, in the moment in which it is needed. */
export type PortLoop = 'login' | 'turns';

/** The events at the ports of a peer since the last tick. */
export interface PortSnapshot {
  /** Wrong passwords, by the machine that they came from. */
  readonly wrongLogins: ReadonlyMap<string, number>;
  /** Commands that the store took while others waited, by user. */
  readonly admitted: ReadonlyMap<string, number>;
}

/**
 * Connects the ports of a peer with its loops. A port cannot wait for the next tick, so it acts at once. The loop
 * decides whether the port may, and records why.
 */
export class Protection {
  readonly #restrained = new Set<PortLoop>();
  #wrongLogins = new Map<string, number>();
  #admitted = new Map<string, number>();

  allow(loop: PortLoop, isAllowed: boolean): void {
    if (isAllowed) this.#restrained.delete(loop);
    else this.#restrained.add(loop);
  }

  mayAct(loop: PortLoop): boolean {
    return !this.#restrained.has(loop);
  }

  wrongLogin(host: string): void {
    if (this.#wrongLogins.size < guessersMax || this.#wrongLogins.has(host)) count(this.#wrongLogins, host);
  }

  /** The store takes a command of the user while others wait. */
  admit(user: string): void {
    count(this.#admitted, user);
  }

  /** Returns the events since the last call. */
  take(): PortSnapshot {
    const seen = { wrongLogins: this.#wrongLogins, admitted: this.#admitted };
    this.#wrongLogins = new Map();
    this.#admitted = new Map();
    return seen;
  }
}

function count(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}
