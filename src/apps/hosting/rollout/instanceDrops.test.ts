import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { newApp } from '../app.ts';
import { instanceDropsOf } from './instanceDrops.ts';

const app = { ...newApp('shop'), live: 1, releases: [{ number: 1, services: [web] }] };
const single = { services: [{ ...web, instances: { min: 1, max: 1 } }] };

test('a deployment says that a service goes down to one instance', () => {
  expect(instanceDropsOf(app, single)).toEqual([
    'web goes from 2 instances to 1. To keep them, give it instances: 2 and deploy again.',
  ]);
  expect(instanceDropsOf(app, { services: [web] })).toEqual([]);
  expect(instanceDropsOf(newApp('shop'), single)).toEqual([]);
});

test('it counts the instances that selfman scale has added', () => {
  const overrides = { web: { count: { min: 4, max: 4 }, instead: web.instances } };

  expect(instanceDropsOf({ ...app, overrides }, single)[0]).toContain('from 4 instances to 1');
});
