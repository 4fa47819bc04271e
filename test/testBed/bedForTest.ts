import { onTestFailed, onTestFinished } from 'vitest';
import type { Layout } from './network.ts';
import { TestBed } from './testBed.ts';

/** The time limit of a test on the test bed. Its steps have shorter limits, with better messages. */
export const testMsMax = 1_200_000;
const logLinesMax = 200;

/** Returns a test bed that is removed after the current test. If the test fails, it prints the logs of the peers. */
export function bedForTest(layout?: Layout): TestBed {
  const bed = new TestBed(layout);

  onTestFinished(() => bed.remove(), testMsMax);
  onTestFailed(() => {
    for (const { name, log } of bed.machines) {
      console.error(`The log of peer ${name}:\n${log.split('\n').slice(-logLinesMax).join('\n')}`);
    }
  });

  return bed;
}
