import { expect, test } from 'vitest';
import { keyRequestGapMsMax, orphanedMsMax } from '../limits.ts';
import { KeyDistribution } from './keyDistribution.ts';

const hosts = [{ peer: 'b#1', folder: '/b', addresses: ['203.0.113.2', '2001:db8::2'] }];
const running = () => true;
const stopped = () => false;

/** Returns the verdicts for a request each second. */
function requests(distribution, isRunning, fromMs, toMs) {
  const verdicts = [];
  for (let nowMs = fromMs; nowMs < toMs; nowMs += 1_000)
    verdicts.push(distribution.judge('203.0.113.2', hosts, isRunning, nowMs));

  return [...new Set(verdicts)];
}

test.for(['203.0.113.2', '2001:db8::2', '127.0.0.1', '127.9.9.9', '::1', 'fe80::1'])(
  'KEY-3: %s may be an application, and does not get the key',
  (address) => {
    expect(new KeyDistribution().judge(address, hosts, running, 0)).toBe('refused');
  },
);

test('another machine gets the key at once', () => {
  expect(new KeyDistribution().judge('203.0.113.4', hosts, running, 0)).toBe('granted');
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
