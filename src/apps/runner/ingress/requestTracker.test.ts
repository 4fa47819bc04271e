import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { lingerMs } from './limits.ts';
import { RequestTracker } from './requestTracker.ts';

test('an instance that had no request yet still waits for those that others are sending', async () => {
  // Wait until the process is older than the linger time.
  await pause(Math.max(0, lingerMs + 1 - performance.now()));
  let isOver = false;
  void new RequestTracker().drain().then(() => (isOver = true));
  await pause(0);
  expect(isOver).toBe(false);
});
