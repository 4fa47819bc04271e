import { expect, test } from 'vitest';
import { bansMax } from './limits.ts';
import { RemoteRefusals } from './remoteRefusals.ts';

test('a refused client keeps the requests that had room, until its time has passed', () => {
  const refusals = new RemoteRefusals();
  refusals.learn('a', 'share', 100, 1_000);

  expect(refusals.exceededBy('a', 99, 0)).toBeUndefined();
  expect(refusals.exceededBy('a', 100, 0)).toMatchObject({ reason: 'share' });
  expect(refusals.exceededBy('a', 100, 1_000)).toBeUndefined();
});

test('the remembered clients are bounded (LOAD-3)', () => {
  const refusals = new RemoteRefusals();
  for (let i = 0; i <= bansMax; i++) refusals.learn(`client ${i}`, 'slow', 0, 1_000);

  expect(refusals.exceededBy('client 0', 0, 0)).toBeUndefined();
  expect(refusals.exceededBy('client 1', 0, 0)).toMatchObject({ reason: 'slow' });
});
