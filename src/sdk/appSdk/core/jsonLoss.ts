/**
 * Names the first part of a value that JSON would change, as in `state.members (Map)`. Undefined if there is none. A
 * field that is undefined reads the same when it is missing. The value must have no cycle.
 */
export function lossInJson(value: unknown, path: string): string | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return undefined;
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : `${path} (${value})`;
  if (typeof value !== 'object') return `${path} (${typeof value})`;

  const prototype = Object.getPrototypeOf(value);
  const isArray = Array.isArray(value);
  if (!isArray && prototype !== null && prototype !== Object.prototype)
    return `${path} (${prototype.constructor?.name})`;

  const entries = isArray ? value.entries() : Object.entries(value).filter(([, field]) => field !== undefined);
  for (const [key, field] of entries) {
    const loss = lossInJson(field, isArray ? `${path}[${key}]` : `${path}.${key}`);
    if (loss !== undefined) return loss;
  }

  return undefined;
}
