import { expect, test } from 'vitest';
import { secretValuesOf } from './environment.ts';

test('the passwords of services are hidden like secrets', () => {
  const uses = [{ service: 'db' }, { service: 'cache', isStore: true }, { service: 'missing' }];
  const task = { secrets: { KEY: 'one' }, stores: { cache: 'redis://shop.cache:three@127.0.0.1:6401' }, uses };
  const services = new Map([['db', 'postgres://shop:two@127.0.0.1:5432/shop']]);

  expect(secretValuesOf(task, services)).toEqual(['one', 'two', 'three']);
});
