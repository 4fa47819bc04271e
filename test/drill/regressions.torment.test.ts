import { expect, test } from 'vitest';
import { testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { runDrill } from './drillProcess.ts';

test.for([
  ['the runner gets its orders after a hanging disk', 5901, 'hanging-disk'],
  ['a job follows its folder back to a restarted peer', 5801, 'killed-peer'],
  ['a starved peer is named although its busy signals keep it alive', 6105, 'starved-processor'],
  ['nothing raises an alert without faults', 1, 'none'],
])('%s', { timeout: testMsMax }, async ([, seed, faults]) => {
  const { code, out, errors } = await runDrill({ minutes: 3, seed, faults });

  expect(code, out + errors).toBe(0);
});
