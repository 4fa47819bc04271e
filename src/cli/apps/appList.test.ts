import { expect, test } from 'vitest';
import { type Fault, nowMs, observed, requests } from '../../../test/fixtures/rigs/observedSystem.ts';
import { assess } from '../../peer/health/index.ts';
import { appsText } from './appList.ts';

const stuck = { name: 'tick', succeededAtMs: nowMs, stuck: { sinceMs: nowMs, skipped: 2 } };

test.each<[RegExp, Fault]>([
  [/web +1 +120 +ok\n/, { service: { requestsPerSecond: 123 } }],
  [/web +1 +v2 is being rolled out/, { app: { rollout: { to: 2, phase: 'judging' } } }],
  [/web +1 +failing.*Critical: Requests to shop.web fail/s, { interval: requests({ failed: 50 }) }],
  [/db +- +degraded/, { database: { problem: 'backups fail' } }],
  [/tick +job +stuck.*Last success: 2027-01-01 00:00 UTC. See selfman logs shop.tick/s, { app: { jobs: [stuck] } }],
])('the list shows %s', (text, fault) => {
  const observation = observed(fault);
  expect(appsText(observation.apps!, assess(observation).conditions)).toMatch(text);
});
