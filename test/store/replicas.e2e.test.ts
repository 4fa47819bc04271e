import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Processes, portOf, run, until } from '../fixtures/peers/processes.ts';

const program = join(import.meta.dirname, '../../dist/cli/main.js');

let processes: Processes;

beforeAll(async () => {
  processes = await Processes.start(3, ['--zone', 'east']);
  await processes.untilWhole();
});

afterAll(async () => {
  await processes?.stop();
});

function redis(...words: string[]): Promise<string> {
  return run('redis-cli', ['-p', portOf(processes.peers[0]!.redis), ...words]);
}

function selfman(...words: string[]): Promise<string> {
  return run('node', [program, ...words, '--data', processes.folder]);
}

async function membersOf(from: string): Promise<readonly string[]> {
  return (await processes.status())?.cells.find((cell) => cell.from === from)?.members ?? [];
}

test('the keys of a prefix come to have as many copies as are asked for, and those that are away are said', async () => {
  for (const key of ['apple', 'cache:1', 'plum']) await redis('SET', key, `a ${key}`);
  expect(await selfman('replicas')).toBe('All keys have 3 replicas.\n');
  expect(await selfman('replicas', 'cache:', '1')).toContain(
    'The setting for keys with the prefix cache: is one replica now',
  );
  await until('one copy', async () => (await membersOf('cache:')).length === 1 || undefined);
  expect(await redis('GET', 'cache:1')).toBe('a cache:1\n');
  expect(await membersOf('')).toHaveLength(3);
  expect(await selfman('replicas', 'plum', '5')).toContain('5 replicas');
  expect(await selfman('replicas')).toMatch(/"cache:" +1 .*\n"plum" +5 .*\nAll other keys have 3 replicas/);
  const four = await run('node', [program, 'replicas', 'plum', '4', '--data', processes.folder]).catch(String);
  expect(four).toContain('Invalid number of replicas: 4. Use 1, 3, 5 or 7');
  const shown = await selfman('status');
  expect(shown).toMatch(/cache: \.\. cache; +\d+ +\w +1 of 1 +/);
  expect(shown).toContain('5 replicas are configured, but only 3 peers are alive. Add peers');
  expect(await run('node', [program, 'merge', 'plum', '--data', processes.folder]).catch(String)).toContain(
    'different numbers of replicas',
  );
});

test('what was asked for outlasts all processes, and ends where it is not wanted any more', async () => {
  for (const peer of processes.peers) await peer.kill();
  await Promise.all(processes.peers.map((peer) => peer.start()));
  await until('a leader of each cell', async () => {
    const cells = (await processes.status())?.cells ?? [];
    return (cells.length === 5 && cells.every(({ leader }) => leader !== '')) || undefined;
  });
  expect(await selfman('replicas')).toContain('"cache:"');
  expect(await selfman('replicas', 'cache:', '--default')).toContain('There is no setting');
  await until('three copies', async () => (await membersOf('cache:')).length === 3 || undefined);
  expect(await redis('GET', 'cache:1')).toBe('a cache:1\n');
});

test('a member that is named leads, and one that is named gives way for a new peer', async () => {
  const fourth = await processes.startPeer('d');
  const cell = async () => (await processes.status())?.cells.find(({ from }) => from === '');
  const { leader, members } = await until('a cell that is led', async () =>
    (await cell())?.leader ? cell() : undefined,
  );
  const heir = members.find((name) => name !== leader)!;
  expect(await selfman('lead', 'apple', heir)).toBe(`${heir} leads the cell with the key "apple".\n`);
  await until('the new leader', async () => (await cell())?.leader === heir || undefined);
  expect(await selfman('move', 'apple', '--from', heir, '--to', 'd')).toContain(
    'd is now a member of the cell with the key "apple"',
  );
  await until('the new member', async () => (await cell())?.members.includes('d') || undefined);
  expect(await redis('GET', 'apple')).toBe('a apple\n');
  expect(await selfman('lead', 'apple', heir).catch(String)).toContain(`${heir} is not a member`);
  expect(fourth.isRunning).toBe(true);
});

test('why not move gives the answer of each member, because each decides on its own copy', async () => {
  await until(
    'an answer for each member',
    async () => {
      const { cell, members } = (await processes.status())!.cells[0]!;
      const lines = await selfman('why', 'not', 'move', cell);
      return members.every((member) => lines.includes(`becomes a member instead of ${member}`)) || undefined;
    },
    60_000,
  );
});
