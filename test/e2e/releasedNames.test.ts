import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { builtCommit } from '../../bench/builtCommit.mjs';
import { run } from './processes.ts';

const root = join(import.meta.dirname, '../..');
const commits = ['1c2f2605', '5f65bcea', '36fe1ad8'];

beforeAll(() => {
  for (const commit of commits) builtCommit(commit);
}, commits.length * 240_000);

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

/** The options of each command and subcommand, from their help. */
async function optionsOf(checkout: string, words: readonly string[] = []): Promise<string[]> {
  const help = await run(process.execPath, [join(checkout, 'dist/cli/main.js'), ...words, '--help']);
  const names = [...help.matchAll(/^ {2}(?:-\w, )?(--[a-z-]+)|\benv:\s+(\w+)/gm)].map(([, option, variable]) =>
    [...words, option ?? variable].join(' '),
  );
  const commands = help.slice(help.indexOf('\nOptions:')).match(/(?<=^ {2})(?!help )[a-z][a-z-]*/gm) ?? [];
  for (const command of commands) names.push(...(await optionsOf(checkout, [...words, command])));
  return names;
}

describe.each([
  ['exports', exportsOf],
  ['commands and options', optionsOf],
])('this build has all %s', (_, namesOf) => {
  let now: string[];

  beforeAll(async () => {
    now = await namesOf(root);
  });

  test.concurrent.each(commits)('of commit %s', async (commit) => {
    const before = await namesOf(builtCommit(commit));

    expect(before.length).toBeGreaterThan(200);
    expect(before.filter((name) => !now.includes(name))).toEqual([]);
  });
});
