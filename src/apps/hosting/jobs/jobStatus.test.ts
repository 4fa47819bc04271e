import { expect, test } from 'vitest';
import { jobStatusesOf } from './jobStatus.ts';

const app = { name: 'shop', live: 1, rollout: null, releases: [{ number: 1, jobs: [{ name: 'mail' }] }] };
const done = { state: 'done', problem: '' };
const failed = { state: 'failed', problem: 'exit code 1' };
const cancelled = { state: 'failed', problem: 'ann cancelled it', cancellation: 'ann cancelled it' };

test.each([
  [false, [done, cancelled]],
  [true, [failed, cancelled]],
  [true, [done, { ...cancelled, problem: failed.problem }]],
])('a cancelled run neither raises nor ends the failure of its job: %s after %j', (hasFailed, ended) => {
  const runs = ended.map((run, i) => ({ ...run, id: `mail@${i}` }));

  expect(jobStatusesOf(app, { runs })).toMatchObject([{ hasFailed }]);
});
