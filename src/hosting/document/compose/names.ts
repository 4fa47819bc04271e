import { nameLengthMax } from '../limits.ts';

/** Returns a valid name for a service or an application. `prefix` goes before one that begins with no letter. */
export function normalisedName(name: string, prefix: string): string {
  const plain = name
    .toLowerCase()
    .replaceAll(/[^a-z0-9-]+/g, '-')
    .replace(/^-+/, '');
  return (/^[a-z]/.test(plain) ? plain : `${prefix}-${plain}`).slice(0, nameLengthMax).replace(/-+$/, '');
}
