import { rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { sized } from '../fixtures/size.ts';
import { testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { drillMutants } from '../mutants/drillMutants.ts';
import { mutatedCheckout } from '../mutants/mutatedCheckout.ts';
import { runDrill } from './drillProcess.ts';
import { checkTitles } from './verdict.ts';

// `drillChecks.test.ts` fails each check with made-up evidence.
const mutants = sized({ small: drillMutants.slice(0, 1), large: drillMutants });

test.for(mutants)('the check $check finds the mutant $name', { timeout: testMsMax }, async (mutant) => {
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
