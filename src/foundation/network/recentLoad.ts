import { heavyCommandsMin, heavyLoadKeptMs, heavySampleMs } from './limits.ts';

/** Tells whether a peer has lately executed many commands of the store. */
export class RecentLoad {
  readonly #countCommands: () => Promise<number>;
  #sampledMs = Number.NEGATIVE_INFINITY;
  #count: number | undefined;
  #heavyUntilMs = Number.NEGATIVE_INFINITY;

  constructor(countCommands: () => Promise<number>) {
    this.#countCommands = countCommands;
  }

  /** Call it at least once in `heavySampleMs`. */
  wasHeavy(nowMs: number): boolean {
    if (nowMs - this.#sampledMs >= heavySampleMs) void this.#sample(nowMs);

    return nowMs < this.#heavyUntilMs;
  }

  async #sample(nowMs: number): Promise<void> {
    const before = this.#count;
    this.#sampledMs = nowMs;
    this.#count = await this.#countCommands();

    if (before !== undefined && this.#count - before >= heavyCommandsMin) this.#heavyUntilMs = nowMs + heavyLoadKeptMs;
  }
}
