import { expect, test } from 'vitest';
import { CellsRig, RigClient } from '../../../test/fixtures/rigs/cellsRig.ts';
import { ask, servingSystem } from '../../../test/fixtures/rigs/servingSystem.ts';
import { bytesOfText } from '../../foundation/base/index.ts';
import { observeEveryMs } from '../../simulator/limits.ts';
import { idleAfterMs, idleTickMs, tickMs } from './limits.ts';
import { TickPacer } from './tickPacer.ts';

const dueIn = (pacer: TickPacer, ms: number) => Array.from({ length: ms / tickMs }, () => pacer.next()).filter(Boolean);

test('a quiet replica works once per idle interval, and at every tick after it is woken', () => {
  const pacer = new TickPacer(7);
  expect(dueIn(pacer, idleAfterMs)).toHaveLength(idleAfterMs / tickMs);
  for (let i = 0; i < 5; i++) expect(dueIn(pacer, idleTickMs)).toHaveLength(1);
  pacer.wake();
  expect(dueIn(pacer, idleAfterMs)).toHaveLength(idleAfterMs / tickMs);
});

test('idle replicas spread their work evenly over the ticks', () => {
  const ticks = idleTickMs / tickMs;
  const pacers = Array.from({ length: 3 * ticks }, (_, phase) => new TickPacer(phase));
  for (const pacer of pacers) dueIn(pacer, idleAfterMs);
  for (let i = 0; i < ticks; i++) expect(pacers.filter((pacer) => pacer.next())).toHaveLength(3);
});

test.each([0, 300, 600])('an idle cell removes a key on time (%i ms after a whole second)', (offsetMs) => {
  const subject = servingSystem(1);
  const afterMs = 3 * idleAfterMs + offsetMs;
  const put = { key: 'k', value: bytesOfText('v'), when: { kind: 'always' }, returnPrevious: false } as const;
  const dueMs = subject.nowMs + afterMs;
  ask(subject, { kind: 'put', ...put, expiry: { kind: 'after', afterMs } });
  subject.universe.runFor(dueMs - tickMs - subject.nowMs);
  expect(subject.leaderReport()!.keys).toBe(1);
  subject.universe.runFor(3 * tickMs + observeEveryMs);
  expect(subject.leaderReport()!.keys).toBe(0);
});

test.each([1, 2, 3])('an idle cell replaces its dead leader within a second (seed %i)', (seed) => {
  const rig = new CellsRig(seed);
  rig.addAll('abc');
  rig.universe.runFor(3 * idleAfterMs);
  const old = rig.leaderPeer!;
  old.host.crash();
  rig.until(1_000, () => rig.leaderPeer !== undefined && rig.leaderPeer !== old);
  const client = new RigClient(rig, 'client');
  rig.until(2_000, () => client.acknowledged.length > 10);
  expect(rig.problems).toEqual([]);
});
