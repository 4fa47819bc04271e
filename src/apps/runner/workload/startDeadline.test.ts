import { expect, test } from 'vitest';
import { checkHost, lastLiveInstance } from '../../../../test/fixtures/rigs/checkHost.ts';
import { StartDeadline } from './startDeadline.ts';

const idle = () => ({});
const forTwoHours = (counter: string, perMs: number) => (ms: number) => ({
  [counter]: perMs * Math.min(ms, 7_200_000),
});

test.each([
  ['has no data', { hasData: false }, 'busy', forTwoHours('cpuMs', 1), 0],
  ['has never done anything', {}, 'mute', idle, 0],
  ['answers with errors, and is idle', {}, 'faulty', forTwoHours('cpuMs', 0.01), 0],
  ['has printed something', {}, 'mute', () => ({ outputMs: 0 }), 5],
  ['asks for time', {}, 'busy', idle, 15],
  ['recovers in silence', lastLiveInstance, 'mute', idle, 15],
  ['does so for the third time', { ...lastLiveInstance, lateStarts: 2 }, 'mute', idle, 60],
  ['computes', {}, 'mute', forTwoHours('cpuMs', 0.2), 125],
  ['writes', {}, 'mute', forTwoHours('bytes', 100), 125],
  ['prints behind errors', {}, 'faulty', forTwoHours('outputMs', 1), 121],
  ['has a start_timeout', { startTimeoutMs: 600_000 }, 'busy', forTwoHours('cpuMs', 1), 10],
  ['migrates in silence, as its rehearsal has', { migrationMsMax: 1_800_000 }, 'mute', idle, 30],
  ['answers with errors after such a rehearsal', { migrationMsMax: 1_800_000 }, 'faulty', idle, 0],
  ['prints for ever', {}, 'mute', (outputMs: number) => ({ outputMs }), 24 * 60],
])('SLOW-2: the further minutes of a late program that %s', async (_name, changes, symptom, workAt, minutes) => {
  let nowMs = 0;
  const pause = async (ms: number) => {
    nowMs += ms;
  };
  const none = checkHost().activity();
  const host = checkHost({ hasData: true, activity: () => ({ ...none, ...workAt(nowMs) }), ...changes });

  const deadline = new StartDeadline(host, { nowMs: () => nowMs, pause });
  while (await deadline.canContinue(symptom, '')) await pause(2_000);

  expect(Math.round(nowMs / 60_000)).toBe(minutes);
});
