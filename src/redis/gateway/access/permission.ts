import { fullRange, type Range } from '../../../foundation/base/index.ts';
import type { Rights } from './rights.ts';

/**
 * The category of Redis commands that each kind of work needs. The same rules of a user therefore decide on the Redis
 * port and on the HTTP port.
 */
const categoryOfWork = { read: 'read', operate: 'dangerous', admin: 'admin' } as const;

/** The permission that a request outside the Redis protocol needs. */
export interface Permission {
  readonly role: keyof typeof categoryOfWork;
  /** Keys that the request reads, changes or names. */
  readonly keys?: Range;
}

/**
 * Returns the permission that a user lacks for a request, as the end of a sentence; undefined if the request is
 * allowed.
 */
export function missingPermission(rights: Rights, { role, keys }: Permission): string | undefined {
  if (!rights.mayDo(categoryOfWork[role])) return `it needs the role ${role}`;
  if (keys === undefined || rights.mayUse([keys])) return undefined;
  const isAll = keys.from === fullRange.from && keys.to === fullRange.to;
  return isAll ? 'it needs access to all keys' : 'it needs access to these keys';
}
