import { type Handler, Hono } from 'hono';
import { expect, test } from 'vitest';
import type { DeployLine } from '../../../management/httpApi/index.ts';
import { withOutcome } from './auditOutcome.ts';
import { lines } from './lineStream.ts';
import { reply } from './operation.ts';

async function outcomeOf(handler: Handler): Promise<unknown> {
  const outcomes: unknown[] = [];
  const app = new Hono();
  app.use((context, next) => withOutcome(context, next, (problem) => outcomes.push(problem), 'token'));
  app.post('/', handler);

  await (await app.request('/', { method: 'POST' })).text();

  expect(outcomes).not.toEqual([]);
  return outcomes[0];
}

test.each([
  [200, undefined],
  [400, 'invalid'],
  [403, 'token'],
  [404, 'invalid'],
  [409, 'conflict'],
  [423, 'conflict'],
  [504, 'unconfirmed'],
])('status %i is the problem %s', async (status, problem) => {
  expect(await outcomeOf(() => reply('text', status))).toBe(problem);
});

test.each<[DeployLine, string | undefined]>([
  [{ kind: 'release', release: 1 }, undefined],
  [{ kind: 'error', error: 'the build has failed' }, 'failed'],
])('the last line of a stream decides its outcome (%#)', async (last, problem) => {
  const handler: Handler = (context) =>
    lines(context, async (say) => {
      await say({ kind: 'text', text: 'Building' });
      await new Promise((resolve) => setImmediate(resolve));
      await say(last);
    });

  expect(await outcomeOf(handler)).toBe(problem);
});
