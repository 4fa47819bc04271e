import { mix } from './hash.ts';
import { sections } from './limits.ts';

/**
 * Digests that two peers compare before they exchange data: one number for each section of what a peer knows. Each
 * change updates its digest in constant time.
 */
export class Digests {
  readonly #digests = new Uint32Array(sections);
  #all = 0;

  get digest(): number {
    return this.#all;
  }

  get digests(): readonly number[] {
    return [...this.#digests];
  }

  /** Adds an item, or removes the same item again. `place` identifies the item, `state` is a hash of its state. */
  xor(place: number, state: number): void {
    const item = mix(place, state);
    const section = sectionOf(place);
    this.#digests[section] = (this.#digests[section]! ^ item) >>> 0;
    this.#all = (this.#all ^ item) >>> 0;
  }

  /** The sections whose digests differ from those of the other peer. */
  different(others: readonly number[]): number[] {
    return others.flatMap((digest, section) => (digest === this.#digests[section] ? [] : [section]));
  }
}

export function sectionOf(place: number): number {
  return place % sections;
}
