import { expect, test } from 'vitest';
import { testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { runDrill } from './drillProcess.ts';

test('a drill of three minutes passes', { timeout: testMsMax }, async () => {
  const { code, out, errors } = await runDrill({ minutes: 3, seed: 1, faults: 'failing-requests,crash,release' });

  expect(code, out + errors).toBe(0);
  expect(out).toMatch(/clients saw [1-9]\d* outages of a minute/);
});
