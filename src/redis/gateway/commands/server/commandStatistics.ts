import type { Answer } from '../../../../store/command/index.ts';
import { errorCodesMax } from '../../limits.ts';

/** `rejected`: refused before its execution. `totalMs`: the time that its calls have waited for the store. */
interface CommandCounts {
  calls: number;
  rejected: number;
  failed: number;
  totalMs: number;
}

export function codeOf(error: string): string {
  return /^[A-Z_]{1,32}(?= )/.exec(error)?.[0] ?? 'ERR';
}

/** The replies of this peer since its start or the last CONFIG RESETSTAT. */
export class CommandStatistics {
  readonly commands = new Map<string, CommandCounts>();
  readonly errors = new Map<string, number>();
  /** Reads of strings that found their key, and those that did not. */
  hits = 0;
  misses = 0;

  /** `name` is undefined for an unknown command. */
  onReply(name: string | undefined, tookMs: number, error: string | undefined, isRejected: boolean): void {
    if (error !== undefined) this.onError(codeOf(error));
    if (name !== undefined) this.onCall(name, tookMs, error !== undefined, isRejected);
  }

  onCall(name: string, tookMs: number, hasFailed: boolean, isRejected: boolean): void {
    let counts = this.commands.get(name);
    if (counts === undefined) {
      counts = { calls: 0, rejected: 0, failed: 0, totalMs: 0 };
      this.commands.set(name, counts);
    }

    counts.totalMs += tookMs;
    if (isRejected) counts.rejected++;
    else counts.calls++;
    if (hasFailed && !isRejected) counts.failed++;
  }

  /** Takes the answer to `get` or `getMany`. */
  onLookup(answer: Answer): void {
    if (answer.kind === 'value') this.hits++;
    else if (answer.kind === 'missing') this.misses++;
    else if (answer.kind === 'many') for (const one of answer.answers) this.onLookup(one);
  }

  onError(code: string): void {
    if (this.errors.has(code) || this.errors.size < errorCodesMax)
      this.errors.set(code, (this.errors.get(code) ?? 0) + 1);
  }
}
