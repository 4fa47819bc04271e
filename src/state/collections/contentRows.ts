import { type BasicCollectionKind, type Element, expiryEntry } from '../../command/index.ts';
import { middle } from './listEdits.ts';
import { rowOfName } from './namedRows.ts';

/** The rows that `replace` takes for these elements. Their names must be distinct, except in a list. */
export function contentRowsOf(of: BasicCollectionKind, elements: readonly Element[]): Element[] {
  return elements.map(({ name, value }, i) => ({
    name: of === 'list' ? expiryEntry(middle + i, '') : rowOfName(name),
    value,
  }));
}
