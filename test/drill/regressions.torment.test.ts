import { expect, test } from 'vitest';
import { sized } from '../fixtures/size.ts';
import { testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { runDrill } from './drillProcess.ts';

const afterHangingDisk = ['the runner gets its orders after a hanging disk', 5901, 'hanging-disk'] as const;
/** Each drill also checks this in its first 40 s. */
const withoutFaults = ['nothing raises an alert without faults', 1, 'none'] as const;

test.for(
  sized<readonly (readonly [string, number, string])[]>({
    small: [afterHangingDisk],
    large: [afterHangingDisk, withoutFaults],
  }),
)('%s', { timeout: testMsMax }, async ([, seed, faults]) => {
  const { code, out, errors } = await runDrill({ minutes: 3, seed, faults });

  expect(code, out + errors).toBe(0);
});
