import type { Identity } from '../../commandContext.ts';
import { memoryCheckMs } from '../../limits.ts';
import { noCommand } from '../../plan.ts';

export const outOfMemory = noCommand("OOM command not allowed when used memory > 'maxmemory'.");

const units: Readonly<Record<string, number>> = { b: 1, k: 1e3, kb: 2 ** 10, m: 1e6, mb: 2 ** 20, g: 1e9, gb: 2 ** 30 };

/** A size as the configuration of Redis writes it, in bytes; undefined if it is invalid. */
export function parseMemory(text: string): number | undefined {
  const [, digits, unit = 'b'] = /^(\d{1,16})(b|[kmg]b?)?$/.exec(text.toLowerCase()) ?? [];
  const bytes = Number(digits) * units[unit]!;
  return Number.isSafeInteger(bytes) ? bytes : undefined;
}

/** The setting `maxmemory`: while the heap of this peer is larger, it refuses commands that add data. */
export class MemoryLimit {
  /** 0: there is no limit. */
  bytesMax = 0;
  readonly #usage: Identity['usage'];
  readonly #nowMs: () => number;
  #heapBytes = 0;
  #checkedMs = Number.NEGATIVE_INFINITY;

  constructor(usage: Identity['usage'], nowMs: () => number) {
    this.#usage = usage;
    this.#nowMs = nowMs;
  }

  get isExceeded(): boolean {
    if (this.bytesMax === 0) return false;
    if (this.#nowMs() - this.#checkedMs >= memoryCheckMs) {
      this.#heapBytes = this.#usage?.().heapBytes ?? 0;
      this.#checkedMs = this.#nowMs();
    }
    return this.#heapBytes > this.bytesMax;
  }
}
