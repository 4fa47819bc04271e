import { Random, type Range } from '../../foundation/base/index.ts';
import { type Command, rangeOf } from '../command/index.ts';
import { bytesPerWork, demandEvery, demandKeysMax } from './limits.ts';
import { ScriptSpans } from './scripts/scriptSpans.ts';

/**
 * Measures the load of a cell on this peer: the commands, their approximate cost, and a sample of their keys. It is not
 * part of the replicated state.
 */
export class LoadSampler {
  /** Number of commands so far. */
  count = 0;
  /** Their cost: 1 for each command, and more for one that writes or returns much. */
  work = 0;
  /** The part of it that all members have: writes. Reads are the leader's alone. */
  writeWork = 0;
  /** These outlast a split. */
  readonly scriptSpans: ScriptSpans = new ScriptSpans();
  /** A fixed stride would always meet the same keys if a client uses a few in turn. */
  readonly #random = new Random(1);
  #ranges: Range[] = [];
  #next = 0;
  #skipped = 0;

  /** `bytes`: the size of what the command writes or returns. */
  note(command: Command, bytes = 0, isWrite = false): void {
    this.count++;
    const cost = 1 + bytes / bytesPerWork;
    this.work += cost;
    if (isWrite) this.writeWork += cost;
    if (this.#skipped-- > 0) return;

    this.#skipped = this.#random.below(2 * demandEvery - 1);
    const range = rangeOf(command);
    if (range === undefined) return;

    this.#ranges[this.#next] = range;
    this.#next = (this.#next + 1) % demandKeysMax;
  }

  /** The smallest ranges that contain the keys of the sampled commands, the oldest first. */
  sample(): readonly Range[] {
    return [...this.#ranges.slice(this.#next), ...this.#ranges.slice(0, this.#next)];
  }

  /** The cell holds other keys from now on, so the sample is discarded. */
  forget(): void {
    this.#ranges = [];
    this.#next = 0;
  }
}
