import { Hono } from 'hono';
import { expect, test } from 'vitest';
import { eventStream } from '../http/index.ts';
import { operations } from '../operations/index.ts';
import { isReport, outputFilter } from './outputFilter.ts';

const report = { reason: 'web.1 does not start: exit code 1, Error: "c2VjcmV0" is\\ invalid', release: 3 };
const hidden = { reason: 'web.1 does not start: exit code 1.', release: 3 };

function requestAs(categories: readonly string[], path: string): Promise<Response> {
  const rights = { user: { name: 'ann', keys: ['*'] }, mayDo: (one) => categories.includes(one), mayUse: () => true };
  const event = Buffer.from(`data: ${JSON.stringify(report)}\n\n`);

  return new Hono()
    .use((context, next) => {
      context.set('rights', rights);
      return next();
    })
    .use(outputFilter)
    .get('/report', () => Response.json(report))
    .get('/events', () => eventStream(ReadableStream.from([event.subarray(0, 50), event.subarray(50)])))
    .request(path);
}

test('only a user who may read logs gets the output of a program, also in events', async () => {
  expect(await (await requestAs(['read'], '/report')).json()).toEqual(hidden);
  expect(await (await requestAs(['read'], '/events')).text()).toBe(`data: ${JSON.stringify(hidden)}\n\n`);
  expect(await (await requestAs(['read', 'dangerous'], '/report')).json()).toEqual(report);
});

test('reports are filtered, and the values of keys are not', () => {
  const routes = operations.filter(isReport).map(({ route }) => route);

  expect(routes).toEqual(expect.arrayContaining(['GET /apps', 'GET /decisions', 'GET /overview', 'GET /sources']));
  expect(routes).not.toContain('GET /watch');
});
