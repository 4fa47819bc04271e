import type { Key } from '../../../foundation/base/index.ts';
import type { IntendedChange } from '../../command/index.ts';
import type { History } from '../history.ts';
import { type Item, makeItem, noExpiry } from '../item.ts';
import { runChangeBytesMax } from '../limits.ts';

const noValue = new Uint8Array(0);

/** Records the changes of a run during its vote. Write intents have only the last value of each key, and no names. */
export class RunChanges {
  readonly all: IntendedChange[] = [];
  #bytes = 0;

  /** False if some changes did not fit. */
  get isComplete(): boolean {
    return this.#bytes <= runChangeBytesMax;
  }

  /** Without `item` the key was deleted. */
  add(key: Key, item: Item | undefined, cause: string, isNew: boolean): void {
    const value = item?.value ?? noValue;
    this.#bytes += value.length;
    if (this.isComplete) this.all.push({ key, of: item?.kind, value, cause, isNew });
  }
}

/** Adds the changes of a committed run to the feeds. A key that does not exist has expired since the vote. */
export function reportChanges(
  changes: readonly IntendedChange[],
  version: number,
  history: History,
  exists: (key: Key) => boolean,
): void {
  const written = new Set<Key>();
  for (const { key, of, value, cause, isNew } of changes) {
    if (of === undefined) {
      history.add('delete', key, version, undefined, cause);
      written.delete(key);
    } else {
      const item = makeItem(value, version, noExpiry, of, history.slabs);
      history.add(of === 'plain' ? 'put' : 'edit', key, version, item, cause, isNew);
      written.add(key);
    }
  }

  for (const key of written) if (!exists(key)) history.add('expire', key, version, undefined);
}
