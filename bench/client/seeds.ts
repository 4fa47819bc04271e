import { fixedCharge } from '../../test/fixtures/store/fixedCharge.ts';
import { runClient } from '../../test/manual/guideBlock.ts';
import { machineOf } from '../store/lab.mjs';

const secondsMax = 60;

async function run(): Promise<object> {
  const beganMs = performance.now();
  await runClient(fixedCharge(), '');
  const seconds = Number(((performance.now() - beganMs) / 1_000).toFixed(1));

  return {
    method: `${machineOf(process.cwd())}\n\nThe corrected test of the double charge in the manual, as one process with its start.`,
    columns: ['seeds', 'seconds'],
    rows: [[100, seconds]],
    goals: [
      { what: '100 seeds, seconds', figure: seconds, goal: `at most ${secondsMax}`, isMet: seconds <= secondsMax },
    ],
  };
}

export const experiment = { title: 'Tests of components with faults', run };
