import { heavyCommandsMin, heavyLoadKeptMs, heavySampleMs } from './limits.ts';

/** Tells whether a peer has lately executed many commands of the store. It counts only while somebody asks. */
export class RecentLoad {
  readonly #countCommands: () => Promise<number>;
  #sampledMs = Number.NEGATIVE_INFINITY;
  #count: number | undefined;
  #heavyUntilMs = Number.NEGATIVE_INFINITY;

  constructor(countCommands: () => Promise<number>) {
    this.#countCommands = countCommands;
  }

  wasHeavy(nowMs: number): boolean {
    if (nowMs - this.#sampledMs >= heavySampleMs) void this.#sample(nowMs);

    return nowMs < this.#heavyUntilMs;
  }

  async #sample(nowMs: number): Promise<void> {
    const before = nowMs - this.#sampledMs < 2 * heavySampleMs ? this.#count : undefined;
    this.#sampledMs = nowMs;
    this.#count = await this.#countCommands();

    if (before !== undefined && this.#count - before >= heavyCommandsMin) this.#heavyUntilMs = nowMs + heavyLoadKeptMs;
  }
}
