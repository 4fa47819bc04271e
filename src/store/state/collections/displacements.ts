import { type Key, keyAfter, type Range } from '../../../foundation/base/index.ts';
import type { StateData } from '../stateData.ts';

/** The keys from a renamed collection to its home. A split within them copies `bytes` in one turn. */
export interface Displacement extends Range {
  readonly to: Key;
  readonly bytes: number;
}

export function displacementsOf(data: StateData): Displacement[] {
  const { homes } = data.elements;
  return homes.displaced.flatMap((key) => {
    const item = data.find(key);
    if (item === undefined || item.isPlain) return [];

    const [from, last] = [key, homes.of(key)].sort() as [Key, Key];
    return { from, to: keyAfter(last), bytes: item.weight };
  });
}
