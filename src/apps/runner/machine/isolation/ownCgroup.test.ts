import { expect, test } from 'vitest';
import { lacksMemoryController } from './ownCgroup.ts';

test.each([
  ['cpuset cpu io pids\n', '', true],
  ['cpuset cpu io memory pids\n', '', false],
  [null, 'cpu\t0\t90\t1\nmemory\t0\t90\t0\n', true],
  [null, 'memory\t0\t90\t1\nrdma\t0\t90\t0\n', false],
  [null, 'cpu\t0\t90\t1\n', false],
])('with the controllers %j and the table %j, a kernel lacks that for memory: %s', (controllers, table, expected) => {
  expect(lacksMemoryController({ controllers: controllers ?? undefined, table })).toBe(expected);
});
