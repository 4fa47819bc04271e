import { expect, test } from 'vitest';
import { keyRequestGapMsMax, orphanedMsMax } from '../limits.ts';
import { hostsAt, KeyDistribution } from './keyDistribution.ts';

const hosts = [{ peer: 'b#1', folder: '/b', addresses: ['203.0.113.2', '2001:db8::2'] }];
const running = true;
const stopped = false;

/** Returns the verdicts for a request each second. */
function requests(distribution, isRunning, fromMs, toMs) {
  const verdicts = [];
  for (let nowMs = fromMs; nowMs < toMs; nowMs += 1_000)
    verdicts.push(distribution.judge('203.0.113.2', hosts, isRunning, nowMs));

  return [...new Set(verdicts)];
}

test.for([
  ['203.0.113.2', 'refused'],
  ['2001:db8::2', 'refused'],
  ['203.0.113.4', 'granted'],
])('KEY-3: while the host runs, a request from %s is %s', ([address, verdict]) => {
  expect(new KeyDistribution().judge(address, hostsAt(address, hosts), running, 0)).toBe(verdict);
});

test('KEY-3: a machine whose peer has stopped gets it when its applications have ended', () => {
  const distribution = new KeyDistribution();

  expect(requests(distribution, stopped, 0, orphanedMsMax)).toEqual(['postponed']);
  expect(distribution.judge('203.0.113.2', hosts, stopped, orphanedMsMax)).toBe('granted');
});

test('KEY-3: an application cannot collect that time over several absences of its peer', () => {
  const distribution = new KeyDistribution();
  const almostMs = orphanedMsMax - 1_000;

  requests(distribution, stopped, 0, almostMs);
  expect(requests(distribution, running, almostMs, orphanedMsMax)).toEqual(['refused']);
  expect(requests(distribution, stopped, orphanedMsMax, orphanedMsMax + almostMs)).toEqual(['postponed']);

  const laterMs = 2 * orphanedMsMax + keyRequestGapMsMax;
  expect(requests(distribution, stopped, laterMs, laterMs + almostMs)).toEqual(['postponed']);
});
