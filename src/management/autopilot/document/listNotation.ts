import { entriesOfList } from '../index.ts';
import type { Notation } from './notation.ts';

/** `parseEntry` returns the stored form of an entry; undefined if it is invalid. */
export function listOf(allowed: string, countMax: number, parseEntry: (entry: string) => string | undefined): Notation {
  return {
    allowed,
    isList: true,
    parse(text) {
      const entries = [...new Set(entriesOfList(text).map(parseEntry))];
      const isValid = entries.length > 0 && entries.length <= countMax && !entries.includes(undefined);
      return isValid ? entries.join(', ') : undefined;
    },
    // YAML takes a leading star for an alias.
    print: (value) => (String(value).startsWith('*') ? `"${value}"` : String(value)),
    guess: () => undefined,
    excerpt(text) {
      const entries = entriesOfList(text);
      const isTooLong = entries.length > countMax;
      return isTooLong ? `${entries.length} entries` : (entries.find((one) => parseEntry(one) === undefined) ?? text);
    },
  };
}
