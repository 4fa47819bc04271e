import { expect, test } from 'vitest';
import { type App, newApp } from './app.ts';
import { loginsOf } from './routeLogins.ts';

const basicAuth = [
  { name: 'alice', secret: 'A' },
  { name: 'bob', secret: 'EMPTY' },
];
const alice = [{ name: 'alice', secret: 'sealed' }];

/** Release 1 is live, and release 2 comes. */
function appWith(guarded: number, phase: string): App {
  const releases = [1, 2].map((number) => ({
    number,
    secrets: { A: 'sealed', EMPTY: '' },
    services: [{ name: 'web', ...(number === guarded && { basicAuth }) }],
  }));

  return { ...newApp('shop'), releases, live: phase === 'live' ? 2 : 1, rollout: { to: 2, phase } };
}

test.each([
  [2, 'judging', alice],
  [2, 'replacing', alice],
  [2, 'live', alice],
  [2, 'back', undefined],
  [1, 'replacing', alice],
  [1, 'back', alice],
  [1, 'live', undefined],
])('the password of release %i in the phase %s', (guarded, phase, logins) => {
  expect(loginsOf(appWith(guarded, phase), 'web')).toEqual(logins);
});
