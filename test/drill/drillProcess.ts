import { root } from '../fixtures/checkout.ts';
import { type Outcome, outcomeOf } from '../fixtures/peers/processes.ts';
import { testMsMax } from '../fixtures/testBed/bedForTest.ts';

const cleanupMsMax = 60_000;

/** Runs the drill for a test, without a new build. */
export function runDrill(options: Readonly<Record<string, string | number>>): Promise<Outcome> {
  const words = Object.entries(options).map(([name, value]) => `--${name}=${value}`);

  return outcomeOf(process.execPath, ['test/drill/main.ts', ...words], {
    cwd: root,
    timeout: testMsMax - cleanupMsMax,
  });
}
