import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const program = join(import.meta.dirname, '../../dist/cli/main.js');

test('commands find peers in the folder that selfman start reads from the environment', () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-main-'));
  const env = { PATH: process.env['PATH'], SELFMAN_DATA: folder };
  for (const words of [['apps'], ['deploy', 'examples/shop'], ['secrets', 'list', 'shop']]) {
    const { stderr, status } = spawnSync(process.execPath, [program, ...words], { env, encoding: 'utf8' });
    expect([status, stderr]).toEqual([3, expect.stringContaining(`Found no running peer in ${folder}.`)]);
  }
  rmdirSync(folder);
});

function output(...words: string[]): string {
  return spawnSync(process.execPath, [program, ...words], { encoding: 'utf8' }).stdout;
}

test('the help has groups, and one short line for each command', () => {
  const help = output('--help');
  const commands = help.slice(help.indexOf('Every day:')).trim().split('\n');
  expect(commands.filter((line) => line.endsWith(':')).length).toBeGreaterThan(5);
  expect(commands.filter((line) => !/^$|^[A-Z].*:$|^ {2}[a-z]+ {2,}\S.{0,50}$/.test(line))).toEqual([]);
});

test('the first screen of the help has the daily commands', () => {
  const screen = output('--help').split('\n').slice(0, 24).join('\n');

  for (const name of ['deploy', 'status', 'apps', 'logs', 'rollback', 'backups', 'console'])
    expect(screen).toContain(`\n  ${name} `);
});

test('the help hides old spellings, and lists upgrade for the installers of peers', () => {
  const help = output('--help');

  expect(help + output('apps', '--help')).not.toMatch(/^ {2}(page|split|merge|move|lead|recover) /m);
  expect(help).toMatch(/^ +upgrade /m);
  expect(output('page', '--help')).toBe(output('console', '--help'));
});

test('join has the options of start that describe a peer', () => {
  const optionsOf = (command: string): string[] => output(command, '--help').match(/(?<=^ {2})--[a-z-]+/gm)!;
  const ofJoin = optionsOf('join');
  const missing = optionsOf('start').filter((option) => !ofJoin.includes(option));
  expect(missing).toEqual(['--join', '--begin-with', '--new', '--insecure', '--ca', '--secure']);
});
