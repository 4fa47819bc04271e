import { type Key, keyOfBytes } from '../../../base/index.ts';
import { keyBytesMax } from '../../../state/index.ts';
import { sortedBytesMax, sortedValueOverheadBytes } from '../../limits.ts';
import type { ProcedureStore } from '../../plan.ts';
import { Refusal } from '../procedures/procedure.ts';

/** Returns the value that a pattern names for an element, as a byte string. */
export type Lookup = (element: Key) => Key | undefined;

/** Reads the values that the patterns of BY or of GET name in one SORT, and limits their total size. */
export class SortPatterns {
  readonly #store: ProcedureStore;
  readonly #option: 'BY' | 'GET';
  #bytes = 0;

  constructor(store: ProcedureStore, option: 'BY' | 'GET') {
    this.#store = store;
    this.#option = option;
  }

  /** `#` is the element itself. Otherwise it replaces the first `*`, and `->field` after that names a field of a hash. */
  lookupOf(pattern: Key): Lookup {
    const star = pattern.indexOf('*');
    if (star < 0) return (element) => this.#counted(pattern === '#' ? element : undefined);
    const arrow = pattern.indexOf('->', star);
    const field = arrow < 0 ? '' : pattern.slice(arrow + 2);
    const [before, after] = [pattern.slice(0, star), pattern.slice(star + 1, field === '' ? undefined : arrow)];
    return (element) => this.#counted(this.#read(before + element + after, field));
  }

  /** A key of another type counts as missing. Longer keys than those of users are reserved for the system. */
  #read(key: Key, field: Key): Key | undefined {
    if (key.length > keyBytesMax) return undefined;
    if (!this.#store.mayUse(key))
      throw new Refusal(`ERR ${this.#option} option of SORT denied due to insufficient ACL permissions.`);
    const answer = this.#store.execute(
      field === ''
        ? { kind: 'get', key }
        : { kind: 'collectionRead', key, of: 'hash', at: { kind: 'values', names: [field] } },
    );
    const found = answer.kind === 'many' ? answer.answers[0] : answer;
    return found?.kind === 'value' ? keyOfBytes(found.value) : undefined;
  }

  #counted(value: Key | undefined): Key | undefined {
    this.#bytes += (value?.length ?? 0) + sortedValueOverheadBytes;
    if (this.#bytes <= sortedBytesMax) return value;
    throw new Refusal(`ERR the values of the ${this.#option} option of SORT take more than ${sortedBytesMax} bytes`);
  }
}
