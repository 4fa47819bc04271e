import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '../..');
/** All that users read: the manual, the examples, and the sources of help and messages. */
const files = ['README.md', ...['docs', 'examples', 'src'].flatMap(filesIn)];

function filesIn(folder: string): string[] {
  const names = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' });
  return names
    .filter((name) => /\.(md|m?ts|mjs|yaml|html)$/.test(name) && !/\.test\.ts$|node_modules/.test(name))
    .map((name) => `${folder}/${name}`);
}

function filesWith(pattern: RegExp): string[] {
  return files.filter((file) => pattern.test(readFileSync(join(root, file), 'utf8')));
}

test('examples have no address that belongs to a machine of the reader', () => {
  expect(filesWith(/203\.0\.113\.7/)).toContain('README.md');
  expect(filesWith(/\b(10\.\d+|192\.168|172\.(1[6-9]|2\d|3[01]))\.\d+\.\d+\b/)).toEqual([]);
});

test('npx runs selfman only inside a clone, because elsewhere it would fetch a package of that name', () => {
  expect(filesWith(/npx selfman/).sort()).toEqual(['README.md', 'docs/limits.md', 'src/cli/commands/cluster.ts']);
  const readme = readFileSync(join(root, 'README.md'), 'utf8');
  expect(readme.slice(readme.indexOf('## Several machines'))).not.toContain('npx');
});

test('the README names the file that npm pack writes', () => {
  const { name, version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  expect(readFileSync(join(root, 'README.md'), 'utf8')).toContain(`npm install -g ./${name}-${version}.tgz`);
});
