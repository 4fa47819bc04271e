import { rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runDrill } from '../drill/drillProcess.ts';
import { checkTitles } from '../drill/verdict.ts';
import { testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { drillMutants } from '../mutants/drillMutants.ts';
import { mutatedCheckout } from '../mutants/mutatedCheckout.ts';

test('a drill of three minutes passes', { timeout: testMsMax }, async () => {
  const { code, out, errors } = await runDrill({ minutes: 3, seed: 1, faults: 'failing-requests,crash,release' });

  expect(code, out + errors).toBe(0);
  expect(out).toMatch(/clients saw [1-9]\d* outages of a minute/);
});

test.for(drillMutants)('the check $check finds the mutant $name', { timeout: testMsMax }, async (mutant) => {
  const { code, out, errors } = await runDrill({
    minutes: 1,
    faults: mutant.faults,
    checkout: mutatedCheckout(mutant),
  });

  const violations = new RegExp(`^FAILED: ${checkTitles[mutant.check]}(\n  .*)+`, 'm').exec(out)?.[0];
  expect(violations ?? '', out + errors).toContain(mutant.violation);
  expect(code).toBe(1);

  rmSync(/The logs are in (.+)\./.exec(out)![1]!, { recursive: true });
});

test.for([
  ['the runner gets its orders after a hanging disk', 5901, 'hanging-disk'],
  ['a job follows its folder back to a restarted peer', 5801, 'killed-peer'],
  ['a starved peer is named although its busy signals keep it alive', 6105, 'starved-processor'],
  ['nothing raises an alert without faults', 1, 'none'],
])('%s', { timeout: testMsMax }, async ([, seed, faults]) => {
  const { code, out, errors } = await runDrill({ minutes: 3, seed, faults });

  expect(code, out + errors).toBe(0);
});
