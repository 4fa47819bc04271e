import { type Steps, UnreadableError } from '../fileTree.ts';
import { transfersMax } from '../limits.ts';

/** An entry that the copy lacks, or has in an older state. */
interface Debt {
  /** The copy has the writes to it from before this time. */
  readonly sinceMs: number;
  readonly problem?: string;
}

/** The entries that a sweep has left behind: large files on their way, and those that it could not read. */
export class Backlog {
  readonly #debts = new Map<string, Debt>();
  readonly #transfers = new Map<string, Steps>();

  get paths(): readonly string[] {
    return [...this.#debts.keys()];
  }

  /** Infinite without a debt. */
  get sinceMs(): number {
    return [...this.#debts.values()].reduce((ms, debt) => Math.min(ms, debt.sinceMs), Number.POSITIVE_INFINITY);
  }

  get problem(): string | undefined {
    return [...this.#debts.values()].find(({ problem }) => problem !== undefined)?.problem;
  }

  get hasTransfers(): boolean {
    return this.#transfers.size > 0;
  }

  isSending(path: string): boolean {
    return this.#transfers.has(path);
  }

  /** An earlier debt keeps its time. */
  add(path: string, sinceMs: number, problem?: string): void {
    this.#debts.set(path, { sinceMs, ...this.#debts.get(path), ...(problem && { problem }) });
  }

  /** Called when the copy has the writes to a path from before a time. The next sweep looks for later ones. */
  advance(path: string, sinceMs: number): void {
    this.#debts.set(path, { sinceMs });
  }

  /** Removes a debt, and cancels its transfer. */
  remove(path: string): void {
    this.#transfers.get(path)?.return();
    this.#transfers.delete(path);
    this.#debts.delete(path);
  }

  enqueue(path: string, transfer: Steps): void {
    this.#transfers.set(path, transfer);
  }

  /** Takes one step of one transfer. The oldest ones take turns. */
  step(turn: number): void {
    let skipped = turn % Math.min(transfersMax, this.#transfers.size);

    for (const [path, transfer] of this.#transfers) {
      if (skipped-- > 0) continue;

      try {
        if (transfer.next().done) this.#transfers.delete(path);
      } catch (error) {
        if (!(error instanceof UnreadableError)) throw error;

        this.#transfers.delete(path);
        this.#debts.set(path, { ...this.#debts.get(path)!, problem: error.message });
      }

      return;
    }
  }
}
