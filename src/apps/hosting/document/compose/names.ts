import { createHash } from 'node:crypto';
import { volumeNamePattern } from '../../service/index.ts';
import { nameLengthMax } from '../limits.ts';

const hashDigits = 8;
const readableLength = 100;

/** Returns a valid name for a service or an application. `prefix` goes before one that begins with no letter. */
export function normalisedName(name: string, prefix: string): string {
  const plain = name
    .toLowerCase()
    .replaceAll(/[^a-z0-9-]+/g, '-')
    .replace(/^-+/, '');
  return (/^[a-z]/.test(plain) ? plain : `${prefix}-${plain}`).slice(0, nameLengthMax).replace(/-+$/, '');
}

/** Returns the name of the volume that stands for a path. It differs for different paths. */
export function volumeNameOf(root: 'project' | 'host', relative: string): string {
  const plain = [root, ...relative.split('/').filter(Boolean)].join('.');
  if (!relative.includes('.') && relative !== '' && volumeNamePattern.test(plain)) return plain;

  const hash = createHash('sha256').update(relative).digest('hex').slice(0, hashDigits);
  return `${plain.replaceAll(/[^\w.-]/g, '_').slice(0, readableLength)}-${hash}`;
}
