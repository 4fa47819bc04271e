import { type Key, keyOfBytes } from '../../../../foundation/base/index.ts';
import type { SimpleAnswer } from '../../../../store/command/index.ts';
import { longKeyBytesMax } from '../../../../store/state/index.ts';
import { sortedBatchKeys, sortedBytesMax, sortedValueOverheadBytes } from '../../limits.ts';
import type { ProcedureStore } from '../../plan.ts';
import { executeOrRefuse, Refusal } from '../procedures/procedure.ts';

/** Reads the values that the patterns of BY or of GET name in one SORT, and limits their total size. */
export class SortPatterns {
  readonly #store: ProcedureStore;
  readonly #option: 'BY' | 'GET';
  #bytes = 0;

  constructor(store: ProcedureStore, option: 'BY' | 'GET') {
    this.#store = store;
    this.#option = option;
  }

  /**
   * Returns the value that a pattern names for each element. `#` is the element itself. Otherwise the element replaces
   * the first `*`, and `->field` after that names a field of a hash. A key of another type counts as missing.
   */
  valuesOf(pattern: Key, elements: readonly Key[]): (Key | undefined)[] {
    const star = pattern.indexOf('*');
    if (star < 0) return elements.map((element) => this.#counted(pattern === '#' ? element : undefined));

    const arrow = pattern.indexOf('->', star);
    const field = arrow < 0 ? '' : pattern.slice(arrow + 2);
    const before = pattern.slice(0, star);
    const after = pattern.slice(star + 1, field === '' ? undefined : arrow);
    const values: (Key | undefined)[] = [];

    for (let at = 0; at < elements.length; at += sortedBatchKeys) {
      const keys = elements.slice(at, at + sortedBatchKeys).map((element) => before + element + after);
      const answers = this.#read(keys.filter(isUserKey), field);
      let next = 0;
      for (const key of keys) {
        const found = isUserKey(key) ? answers[next++] : undefined;
        values.push(this.#counted(found?.kind === 'value' ? keyOfBytes(found.value) : undefined));
      }
    }

    return values;
  }

  #read(keys: readonly Key[], field: Key): readonly SimpleAnswer[] {
    if (!keys.every(this.#store.mayUse))
      throw new Refusal(`ERR ${this.#option} option of SORT denied due to insufficient ACL permissions.`);
    if (keys.length === 0) return [];
    if (field === '') return partsOf(executeOrRefuse(this.#store, { kind: 'getMany', keys }));
    const at = { kind: 'values', names: [field] } as const;
    return keys.map((key) => partsOf(this.#store.execute({ kind: 'collectionRead', key, of: 'hash', at }))[0]!);
  }

  #counted(value: Key | undefined): Key | undefined {
    this.#bytes += (value?.length ?? 0) + sortedValueOverheadBytes;
    if (this.#bytes <= sortedBytesMax) return value;
    throw new Refusal(`ERR the values of the ${this.#option} option of SORT take more than ${sortedBytesMax} bytes`);
  }
}

/** Longer keys are reserved for the system. */
function isUserKey(key: Key): boolean {
  return key.length <= longKeyBytesMax;
}

function partsOf(answer: SimpleAnswer): readonly SimpleAnswer[] {
  return answer.kind === 'many' ? answer.answers : [answer];
}
