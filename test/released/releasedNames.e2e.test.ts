import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { builtCommit } from '../fixtures/builtCommit.ts';
import { run } from '../fixtures/peers/processes.ts';

const root = join(import.meta.dirname, '../..');
const commit = 'ed91591d3';

let released: string;

beforeAll(() => {
  released = builtCommit(commit);
}, 240_000);

/** The exports of each entry point, with the members of classes. */
async function exportsOf(checkout: string): Promise<string[]> {
  const script = `
    const names = [];
    for (const [entry, { default: file }] of Object.entries(${JSON.stringify(JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')).exports)})) {
      for (const [name, value] of Object.entries(await import(file))) {
        const members = typeof value === 'function' ? [value, value.prototype ?? {}].flatMap(Object.getOwnPropertyNames) : [];
        names.push(entry + ' ' + name, ...members.map((member) => entry + ' ' + name + '.' + member));
      }
    }
    console.log(names.join('\\n'));`;
  return (await run(process.execPath, ['--input-type=module', '-e', script], undefined, checkout)).trim().split('\n');
}

const helps = new Map<string, Promise<string>>();

function helpOf(checkout: string, words: readonly string[]): Promise<string> {
  const line = [join(checkout, 'dist/cli/main.js'), ...words, '--help'];
  const key = line.join(' ');
  if (!helps.has(key)) helps.set(key, run(process.execPath, line));

  return helps.get(key)!;
}

/** The options in `checkout` of each command that the help of `released` lists. This build hides old spellings. */
async function optionsOf(checkout: string, released: string, words: readonly string[] = []): Promise<string[]> {
  const help = await helpOf(checkout, words);
  // An unknown command prints the help of its parent.
  if (words.length > 0 && help === (await helpOf(checkout, words.slice(0, -1)))) return [];

  const names = [...help.matchAll(/^ {2}(?:-\w, )?(--[a-z-]+)|\benv:\s+(\w+)/gm)].map(([, option, variable]) =>
    [...words, option ?? variable].join(' '),
  );

  const listing = await helpOf(released, words);
  const commands = listing.slice(listing.indexOf('\nOptions:')).match(/(?<=^ {2})(?!help )[a-z][a-z-]*/gm) ?? [];
  for (const command of commands) names.push(...(await optionsOf(checkout, released, [...words, command])));
  return names;
}

test.concurrent.for([
  ['exports', exportsOf],
  ['commands and options', optionsOf],
])(`this build has all %s of commit ${commit}`, { timeout: 480_000 }, async ([, namesOf]) => {
  const before = await namesOf(released, released);
  const now = await namesOf(root, released);

  expect(before.length).toBeGreaterThan(200);
  expect(before.filter((name) => !now.includes(name))).toEqual([]);
});
