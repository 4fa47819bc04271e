import { expect, test } from 'vitest';
import { newApp } from './app.ts';
import { operatorStop, withData, withoutStop, withStop } from './stops.ts';

const running = newApp('shop');
const restoring = withStop(running, { owner: 'store shop.cache' });

test('OPS-5: an application runs again when each owner has ended its stop', () => {
  const both = withStop(restoring, { owner: operatorStop, by: 'ann' });

  expect(withoutStop(restoring, operatorStop).isStopped).toBe(true);
  expect(withoutStop(both, 'store shop.cache').stops).toEqual([{ owner: operatorStop, by: 'ann' }]);
  expect(withoutStop(restoring, 'store shop.cache').isStopped).toBe(false);
});

test('the flag of an older peer decides', () => {
  const stopped = withStop({ ...running, isStopped: true }, { owner: 'w' });
  expect(withoutStop(stopped, 'w').isStopped).toBe(true);

  const started = withStop({ ...restoring, isStopped: false }, { owner: 'w' });
  expect(withoutStop(started, 'w').isStopped).toBe(false);
});

test('a copy starts when it has its data, unless an operator has stopped it', () => {
  const copy = withoutStop({ ...running, awaitsData: true }, operatorStop);

  expect([copy.isStopped, withData(copy).isStopped]).toEqual([true, false]);
  expect(withData(withStop(copy, { owner: operatorStop })).isStopped).toBe(true);
});
