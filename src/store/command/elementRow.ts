import {
  assert,
  bytesOfKey,
  type Key,
  keyOfBytes,
  prefixRange,
  type Range,
  sha256,
  userKeyBytesMax,
} from '../../foundation/base/index.ts';

/** All cells share this prefix for rows, because their ranges do not overlap. */
export const elementPrefix: Key = 'p';
/** Separates the escaped key of a collection from the name of an element. */
const end = '\0\0';
/** An escaped zero byte of a key. It sorts above the separator, so escaped keys sort like the keys. */
const spelledZero = '\0\xff';

/** How many bytes an element takes of the maximum length of row keys. */
export function elementKeyBytes(owner: Key, name: Key): number {
  return elementPrefix.length + spelled(abridged(owner)).length + end.length + name.length;
}

/** The rows of the elements for a range of keys, without the row prefix. */
export function spelledRange({ from, to }: Range): Range {
  return { from: spelled(from), to: to === undefined ? undefined : spelled(to) };
}

/** The rows of the elements of one key, without the row prefix: all of them, or those after a given name. */
export function elementsOf(owner: Key, after: Key | undefined): Range {
  const before = rowOf(owner, '');
  const { to } = prefixRange(before);
  return { from: after === undefined ? before : `${before}${after}\0`, to };
}

/** The abridged key of the collection and the name of the element in a row key without its prefix. */
export function namesIn(row: Key): { readonly owner: Key; readonly name: Key } {
  let at = row.indexOf('\0');
  while (row[at + 1] !== '\0') {
    assert(at >= 0 && row[at + 1] === '\xff', 'the key of an element is spelled wrong');
    at = row.indexOf('\0', at + 2);
  }
  return { owner: row.slice(0, at).replaceAll(spelledZero, '\0'), name: row.slice(at + end.length) };
}

/** The row key of an element, without the row prefix. */
export function rowOf(owner: Key, name: Key): Key {
  return spelled(abridged(owner)) + end + name;
}

/** The escaped key of a collection, with which the rows of its elements begin. */
export function spelled(owner: Key): Key {
  return owner.includes('\0') ? owner.replaceAll('\0', spelledZero) : owner;
}

/** A command usually works on many rows of one key. */
let lastAbridged = { key: '', abridged: '' };

/** The form of a key in the rows of its elements. It is short, and on the same side of each border as the key. */
export function abridged(key: Key): Key {
  if (key.length <= userKeyBytesMax) return key;

  if (lastAbridged.key !== key)
    lastAbridged = { key, abridged: key.slice(0, userKeyBytesMax) + keyOfBytes(sha256(bytesOfKey(key))) };
  return lastAbridged.abridged;
}
