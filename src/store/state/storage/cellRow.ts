import type { Bytes, Key } from '../../../foundation/base/index.ts';

/** A row to be committed. Undefined deletes it. */
export interface CellRow {
  readonly key: Key;
  readonly value: Bytes | undefined;
}
