/** Whether two payloads are equal. Data is compared by content, everything else by identity. */
export function deepMatch(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false;
  if (a instanceof Set) return holdLike([...a], [...(b as Set<unknown>)]);
  if (a instanceof Map) return holdLike([...a], [...(b as Map<unknown, unknown>)]);

  const mine = Object.entries(a);
  const others = b as Readonly<Record<string, unknown>>;
  if (mine.length !== Object.keys(b).length) return false;
  if (mine.length === 0) return isData(a) || saysLike(a, b);
  return mine.every(([key, value]) => Object.hasOwn(b, key) && deepMatch(value, others[key]));
}

/** Whether each item of one list has its own equal item in the other, in any order. */
function holdLike(some: readonly unknown[], others: unknown[]): boolean {
  if (some.length !== others.length) return false;
  return some.every((one) => {
    const index = others.findIndex((other) => deepMatch(one, other));
    if (index >= 0) others.splice(index, 1);
    return index >= 0;
  });
}

/**
 * Objects without visible fields, such as dates and errors, are compared by their text. Those without a text of their
 * own are never equal.
 */
function saysLike(a: object, b: object): boolean {
  const words = String(a);
  return !words.startsWith('[object ') && words === String(b) && JSON.stringify(a) === JSON.stringify(b);
}

/** Whether the object has no hidden content: without visible fields it is then empty. */
function isData(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null || Array.isArray(value) || ArrayBuffer.isView(value);
}
