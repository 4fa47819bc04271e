import { expect, test } from 'vitest';
import { answerOf, ask, put, servingSystem } from '../../test/fixtures/rigs/servingSystem.ts';
import { bytesOfText } from '../foundation/base/index.ts';

test.each([1, 2])('CELL-8: a new leader reads a write that only the old one knew to be chosen (seed %i)', (seed) => {
  const system = servingSystem(seed);
  const leader = system.hosts.find(({ name }) => system.leaders()[0]!.leader.startsWith(`${name}#`))!;
  ask(system, put('k', 'old'), leader.name);
  ask(system, put('k', 'new'), leader.name);
  system.crash(leader);
  // Reads need no disk, so they could be answered long before the new leader has chosen the entry again.
  for (const { disk } of system.hosts) disk.slowness = 1_000;
  expect(answerOf(ask(system, { kind: 'get', key: 'k' }))).toMatchObject({ value: bytesOfText('new') });
});
