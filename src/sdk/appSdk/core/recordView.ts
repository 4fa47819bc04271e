import type { Bytes, Key } from '../../../foundation/base/index.ts';
import {
  attributeKey,
  type ComponentRecord,
  componentKey,
  componentRecordIn,
  jsonIn,
  leaseKey,
  namePattern,
  requestKey,
} from './records.ts';

interface Row {
  readonly key: Key;
  readonly value: Bytes;
  readonly version: number;
}

/** The records of an application as one read has returned them. */
export class RecordView {
  readonly #rows: ReadonlyMap<Key, Row>;
  readonly #records = new Map<string, ComponentRecord | undefined>();

  /** `before`: an earlier view, whose parsed records are reused. */
  constructor(rows: readonly Row[] = [], before?: RecordView) {
    this.#rows = new Map(rows.map((row) => [row.key, row]));
    if (before === undefined) return;
    for (const [name, record] of before.#records)
      if (before.versionOf(name) === this.versionOf(name)) this.#records.set(name, record);
  }

  /** The leases of the instances that are alive. */
  get holders(): readonly string[] {
    return this.#after(leaseKey(''));
  }

  /** The queries of operators, by their ids. */
  get requests(): readonly (readonly [id: string, request: unknown])[] {
    return this.#after(requestKey('')).map((id) => [id, this.#valueAt(requestKey(id))]);
  }

  get names(): readonly string[] {
    return this.#after(componentKey('')).filter((name) => namePattern.test(name));
  }

  /** Undefined if the record is missing or invalid. */
  recordOf(name: string): ComponentRecord | undefined {
    if (!this.#records.has(name)) this.#records.set(name, componentRecordIn(this.#valueAt(componentKey(name))));
    return this.#records.get(name);
  }

  /** 0 if the record is missing. */
  versionOf(name: string): number {
    return this.#rows.get(componentKey(name))?.version ?? 0;
  }

  isAlive(holder: string): boolean {
    return this.#rows.has(leaseKey(holder));
  }

  attributeOf(name: string, attribute: string): unknown {
    return this.#valueAt(attributeKey(`${name}/@${attribute}`));
  }

  #valueAt(key: Key): unknown {
    const row = this.#rows.get(key);
    return row && jsonIn(row.value);
  }

  #after(prefix: Key): string[] {
    return [...this.#rows.keys()].flatMap((key) => (key.startsWith(prefix) ? [key.slice(prefix.length)] : []));
  }
}
