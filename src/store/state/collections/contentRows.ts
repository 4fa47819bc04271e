import { type BasicCollectionKind, type Element, expiryEntry, type Field, rowsOfFields } from '../../command/index.ts';
import { middle } from './listEdits.ts';
import { rowOfName } from './namedRows.ts';

/** The rows that `replace` takes for these elements. Their names must be distinct, except in a list. */
export function contentRowsOf(of: BasicCollectionKind, elements: readonly Field[]): Element[] {
  const rowOf = (name: string, index: number) => (of === 'list' ? expiryEntry(middle + index, '') : rowOfName(name));
  return rowsOfFields(elements.map((one, i) => ({ ...one, name: rowOf(one.name, i) })));
}
