import { expect, test } from 'vitest';
import { answerOf, ask, problems, put, servingSystem } from '../../test/fixtures/rigs/servingSystem.ts';
import type { Command } from '../store/command/index.ts';
import type { Reply } from '../store/router/index.ts';

const refused = { kind: 'refused', reason: expect.stringContaining('is full') };
const removals: readonly Command[] = [
  { kind: 'delete', keys: ['a'] },
  { kind: 'delete', keys: ['b', 'y'] },
  { kind: 'take', key: 'c' },
  { kind: 'setExpiry', key: 'd', expiry: { kind: 'after', afterMs: 1 }, when: 'always' },
];

test.each(['all disks', 'the disks of the followers'])(
  'with %s on their reserve, keys can be deleted but not written',
  (which) => {
    const system = servingSystem(1);
    ask(system, { kind: 'border', at: 'm' });
    for (const key of 'abcdeyz') ask(system, put(key, '1'));
    const isFull = (name: string): boolean =>
      which === 'all disks' || !system.leaders()[0]!.leader.startsWith(`${name}#`);
    for (const { name, disk } of system.hosts) disk.isOnReserve = isFull(name);
    system.universe.runFor(3_000);
    expect(ask(system, put('f', '1'))).toMatchObject(refused);
    for (const command of removals) expect(ask(system, command)).toMatchObject({ kind: 'done' });
    system.universe.runFor(500);
    expect(answerOf(ask(system, { kind: 'count' }))).toEqual({ kind: 'integer', value: 2 });
    expect(answerOf(ask(system, { kind: 'clear' }))).toMatchObject({ kind: 'ok' });
    for (const { disk } of system.hosts) disk.isOnReserve = false;
    system.universe.runFor(2_000);
    expect(answerOf(ask(system, put('f', '1')))).toMatchObject({ kind: 'ok' });
    expect(problems(system)).toEqual([]);
  },
);

test('a write that is on its way when the disks become full is refused, not left unknown', () => {
  const system = servingSystem(3);
  ask(system, put('a', '1'), 'b');
  for (const { disk } of system.hosts) disk.isOnReserve = true;
  let reply: Reply | 'lost' | undefined;
  system.ask(put('a', '2'), 4_000, (one) => (reply = one), 'b');
  system.universe.runFor(5_000);
  expect(reply).toMatchObject(refused);
});

test('a leader on its reserve hands over to a member with room', () => {
  const system = servingSystem(5);
  system.hosts.find(({ name }) => system.leaders()[0]!.leader.startsWith(`${name}#`))!.disk.isOnReserve = true;
  system.universe.runFor(5_000);
  expect(answerOf(ask(system, put('a', '1')))).toMatchObject({ kind: 'ok' });
});

test('the space of deleted keys is freed without further writes', () => {
  const system = servingSystem(7);
  for (const key of 'abcd') ask(system, put(key, 'x'.repeat(1_000_000)));
  ask(system, { kind: 'clear' });
  system.universe.runFor(1_000);
  for (const { disk } of system.hosts) expect(disk.engine.sizeBytes).toBeLessThan(1_000_000);
});
