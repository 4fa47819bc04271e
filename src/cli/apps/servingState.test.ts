import { expect, test } from 'vitest';
import { liveWarnings, returnText, untilServing } from './servingState.ts';

const appWith = (instance) => ({
  name: 'shop',
  release: 1,
  services: [
    { name: 'db', wanted: 1, data: {} },
    { name: 'step', wanted: 0 },
  ],
  instances: [{ service: 'db', release: 1, state: 'ready', restarts: 0, problem: '', ...instance }],
});

test.each([{ release: 2 }, { state: 'starting' }, { failedCheck: 'answering' }])(
  'the old release does not serve with %j',
  (instance) => {
    expect(returnText(appWith(instance))).toContain('v1 does not serve');
  },
);

test.each([
  [{}, /^v1 serves all requests.$/],
  [{ state: 'failing', restarts: 3, problem: 'no downgrade' }, /db: no downgrade\n.*may have changed the data/],
])('deploy waits for the start of the old release: %j', async (last, text) => {
  const reports = [appWith({ state: 'starting' }), appWith(last)];

  expect(returnText(await untilServing(async () => reports.shift()))).toMatch(text);
});

test('deploy warns of an address whose port is closed', () => {
  const extraAddresses = [9000, 9001].map((port) => ({ domain: 'example.org', path: `/${port}`, port }));
  const app = { ...appWith({ ports: [9000] }), services: [{ name: 'db', extraAddresses }] };

  expect(liveWarnings(app)).toEqual(['Warning: example.org/9001 leads to port 9001 of db, at which nothing listens.']);
});
