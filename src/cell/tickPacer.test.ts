import { expect, test } from 'vitest';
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
