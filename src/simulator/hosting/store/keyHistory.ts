import type { Bytes, Key } from '../../../foundation/base/index.ts';
import type { KeyChange } from './changeFeed.ts';
import type { StoreModel } from './storeModel.ts';

/** All changes of the keys of users. The checks read past states from it. */
export class KeyHistory {
  readonly #changes: (KeyChange & { readonly atMs: number })[] = [];

  constructor(keys: StoreModel) {
    keys.watch(({ changes }) => {
      for (const change of changes) this.#changes.push({ ...change, atMs: Date.now() });
    });
  }

  /** Returns the keys after all changes up to a time, in milliseconds since 1970. */
  stateAt(atMs: number): ReadonlyMap<Key, Bytes> {
    return stateAfter(this.#changes.filter((change) => change.atMs <= atMs));
  }

  stateAtVersion(version: number): ReadonlyMap<Key, Bytes> {
    return stateAfter(this.#changes.filter((change) => change.version <= version));
  }
}

function stateAfter(changes: readonly KeyChange[]): ReadonlyMap<Key, Bytes> {
  const state = new Map<Key, Bytes>();

  for (const { key, value } of changes) {
    if (value === undefined) state.delete(key);
    else state.set(key, value);
  }

  return state;
}
