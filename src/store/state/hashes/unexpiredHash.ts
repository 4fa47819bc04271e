import type { Bytes, Key, Range } from '../../../foundation/base/index.ts';
import type { CollectionKind } from '../../command/index.ts';
import { Collection } from '../collections/collection.ts';
import type { StateData } from '../stateData.ts';
import { FieldExpiries } from './fieldExpiries.ts';

/** Like `Collection.of`, for a command that only reads. */
export function collectionToRead(data: StateData, key: Key, kind: CollectionKind): Collection | undefined {
  const stored = Collection.of(data, key, kind);
  const mayHaveExpired = stored?.expiring?.count && stored.expiring.firstMs <= data.nowMs;

  return mayHaveExpired ? new UnexpiredHash(data, key, stored) : stored;
}

/** A hash without the fields that have expired, and that no purge has removed yet (COL-8). */
class UnexpiredHash extends Collection {
  readonly #expiries: FieldExpiries;
  #expiredCount: number | undefined;

  constructor(data: StateData, key: Key, stored: Collection) {
    super(data, key, 'hash', data.find(key), true);
    this.#expiries = new FieldExpiries(data, stored);
  }

  override get count(): number {
    this.#expiredCount ??= this.#expiries.countExpired();
    return super.count - this.#expiredCount;
  }

  override get(row: Key): Bytes | undefined {
    const content = super.get(row);
    return content === undefined || this.#expiries.hasExpired(row) ? undefined : content;
  }

  override *rows(range: Range, isDown = false): Iterable<readonly [Key, Bytes]> {
    for (const entry of super.rows(range, isDown)) if (!this.#expiries.hasExpired(entry[0])) yield entry;
  }
}
