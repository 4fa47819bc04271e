import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '../..');

/** Returns the line of the README that begins with these words, without its comment. */
export function readme(begin: string): string {
  const lines = readFileSync(join(root, 'README.md'), 'utf8').split('\n');
  const line = lines.find((one) => one.startsWith(begin));
  if (line === undefined) throw new Error(`No line of the README begins with "${begin}".`);

  return line.replace(/ +#.*/, '');
}
