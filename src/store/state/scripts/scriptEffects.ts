import type { Key } from '../../../foundation/base/index.ts';
import { type Answer, type CommandOf, commandBytesMax, footprintOf } from '../../command/index.ts';
import type { StateData } from '../stateData.ts';
import { executeInScript } from './cellStore.ts';
import type { ScriptSpans } from './scriptSpans.ts';

export type ScriptEffects = CommandOf<'scriptEffects'>;

const tooLarge: Answer = {
  kind: 'error',
  problem: 'tooLarge',
  text: `the writes and the reply of the script take more than ${commandBytesMax} bytes. Nothing was changed`,
};

/** In a check, this stands for the unknown version that the script at a place of the same entry gives to the key. */
export function versionOfPlace(place: number): number {
  return -1 - place;
}

/** Applies the effects of the scripts of one entry. */
export class EffectsApplier {
  /** For each key, the last script of the entry that wrote it, and the version that it left. */
  readonly #writers = new Map<Key, { readonly place: number; readonly version: number }>();
  readonly #spans: ScriptSpans;

  constructor(spans: ScriptSpans) {
    this.#spans = spans;
  }

  beginEntry(): void {
    if (this.#writers.size > 0) this.#writers.clear();
  }

  /** Whether the script ended, and all keys that it touched are as it found them (SCRIPT-1). */
  isValid(data: StateData, { checks, result, stop }: ScriptEffects): boolean {
    if (stop === 'tooLarge') return true;
    return result !== undefined && checks.every(({ key, version }) => this.#holds(key, version, versionOf(data, key)));
  }

  #holds(key: Key, expected: number, current: number): boolean {
    if (expected >= 0) return expected === current;
    const writer = this.#writers.get(key);
    return writer !== undefined && versionOfPlace(writer.place) === expected && writer.version === current;
  }

  apply(data: StateData, { checks, commands, place, result }: ScriptEffects): Answer {
    if (result === undefined) return tooLarge;

    const keys = checks.map(({ key }) => key);
    this.#spans.note(keys, data.timeMs);

    for (const command of commands) {
      executeInScript(data, command);
      for (const key of footprintOf(command).writes) this.#writers.set(key, { place, version: versionOf(data, key) });
    }
    return { kind: 'ran', result };
  }
}

export function versionOf(data: StateData, key: Key): number {
  return data.live(key)?.version ?? 0;
}
