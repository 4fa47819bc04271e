import { guessersMax, guessesMax, guessPeriodMs } from './limits.ts';

/** Counts the guesses of each client in fixed periods. Times are monotonic. */
export class Guesses {
  /** The oldest period first. */
  readonly #periods = new Map<string, { count: number; readonly endMs: number }>();

  /** Returns how long a client must wait; 0 if it may try. */
  waitMsOf(client: string, nowMs: number): number {
    const period = this.#periods.get(client);

    return period !== undefined && period.count >= guessesMax ? Math.max(0, period.endMs - nowMs) : 0;
  }

  /** Counts a guess. Returns a function that takes it back. */
  count(client: string, nowMs: number): () => void {
    const known = this.#periods.get(client);
    const period = known !== undefined && known.endMs > nowMs ? known : { count: 0, endMs: nowMs + guessPeriodMs };

    if (period !== known) {
      this.#periods.delete(client);
      if (this.#periods.size >= guessersMax) this.#periods.delete(this.#periods.keys().next().value!);
      this.#periods.set(client, period);
    }

    period.count++;
    return () => {
      period.count--;
    };
  }
}
