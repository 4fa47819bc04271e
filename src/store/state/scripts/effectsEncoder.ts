import { type Bytes, encode, levelFor } from '../../../foundation/base/index.ts';
import { command, commandBytesMax } from '../../command/index.ts';
import { effectsBytesMax } from '../limits.ts';
import type { ScriptCell } from './cellStore.ts';
import type { ScriptEffects } from './scriptEffects.ts';

/** Encodes the effects of the scripts of one entry as commands. */
export class EffectsEncoder {
  readonly #cell: ScriptCell;
  #bytes = 0;

  constructor(cell: ScriptCell) {
    this.#cell = cell;
  }

  /** Whether the entry takes no further operation. */
  get isFull(): boolean {
    return this.#bytes > effectsBytesMax;
  }

  /**
   * Returns undefined if the script must wait for a later entry. Large effects need one of their own with nothing in
   * flight (`isAlone`), so that a new leader can receive the end of the log.
   */
  encode(effects: ScriptEffects, isAlone: boolean): Bytes | undefined {
    const bytes = encode(command, effects);
    this.#bytes += bytes.length;
    if (bytes.length > commandBytesMax) return this.#encodeWithoutResult(effects, isAlone);

    return bytes.length <= effectsBytesMax || isAlone ? bytes : undefined;
  }

  #encodeWithoutResult(effects: ScriptEffects, isAlone: boolean): Bytes | undefined {
    const { result, stop } = effects;
    if (result === undefined || stop === 'withheld' || this.#cell.data.level < levelFor.largeAnswers)
      return encode(command, { ...effects, checks: [], commands: [], result: undefined, stop: 'tooLarge' });

    if (!isAlone) return undefined;
    return this.encode({ ...effects, result: this.#cell.withheld.keep(result), stop: 'withheld' }, isAlone);
  }
}
