import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { newApp } from '../app.ts';
import { noPlacements } from '../instance.ts';
import { withMigratedAccess } from '../migrations/formerAccess.ts';
import { orderFor } from '../order.ts';
import { offlineProblem } from './access.ts';

const site = { ...web, protocol: undefined, domains: ['example.org'] };
const broker = { ...web, name: 'broker', path: '', protocol: 'tcp', publicPorts: [{ published: 1883 }] };
const guarded = { ...site, basicAuth: [{ name: 'ann', hash: 'h' }] };

function appWith(plan: object, more: object = {}) {
  const release = { number: 1, services: [site, broker], jobs: [], secrets: {}, hasExplicitAccess: true, ...plan };

  return { ...newApp('shop'), live: 1, releases: [release], ...more };
}

function accessOf(app) {
  const instances = [{ id: 'web.1', service: 'web', peer: 'a', release: 1, restarts: 0, instead: '' }];
  const order = orderFor('a', [{ app, placed: { ...noPlacements, instances } }], [], new Set());

  return {
    ...order.routes[0],
    isOffline: order.assignments[0].isOffline,
    ports: order.endpoints.flatMap(({ publicPorts }) => publicPorts).length,
  };
}

const copy = { dataFrom: 'production' };

test.for([
  [{}, { isPrivate: true, isOffline: true, ports: 0 }],
  [{ services: [guarded, broker] }, { isOffline: true, ports: 0 }],
  [{ copies: { isPublic: true } }, { isOffline: true, ports: 1 }],
  [{ copies: { isOnline: true } }, { isPrivate: true, ports: 0 }],
])('a copy with %j is %j (COPY-1)', ([plan, expected]) => {
  const { isPrivate, isOffline, ports } = accessOf(appWith(plan, copy));

  expect({ isPrivate, isOffline, ports }).toEqual(expected);
});

test('a copy that no peer can keep offline is refused (COPY-1)', () => {
  const plan = { services: [site] };

  expect(offlineProblem(plan, [{ lacksRoot: true }])).toContain('copies: { online: true }');
  expect(offlineProblem({ services: [{ ...site, isolation: 'none' }] }, [{}])).toContain('isolation: none');
  expect(offlineProblem(plan, [{}])).toBeUndefined();
  expect(offlineProblem({ ...plan, copies: { isOnline: true } }, [{ lacksRoot: true }])).toBeUndefined();
});

test('a release of 0.7.0 keeps its access before and after its migration', () => {
  const old = appWith({ services: [guarded, broker], hasExplicitAccess: undefined }, copy);
  const reporting = (...names: string[]) => ({ servedNames: [{ app: 'shop', names }] });
  const hosts = [reporting('shop.a.test', 'shop.taken.test'), reporting('shop.b.test', 'shop.a.test')];
  const owners = [{ domain: 'shop.taken.test', path: '/', app: 'other' }];
  const kept = { allowsPlainHttp: true, isOffline: undefined, ports: 1 };

  expect(accessOf(old)).toMatchObject({ ...kept, hasUnknownNames: true });
  expect(withMigratedAccess(old, [...hosts, {}], owners)).toBe(old);

  const migrated = withMigratedAccess(old, hosts, owners);
  expect(accessOf(migrated)).toMatchObject({ ...kept, inheritedNames: ['shop.a.test', 'shop.b.test'] });
  expect(accessOf(migrated).hasUnknownNames).toBeUndefined();
  expect(withMigratedAccess(migrated, hosts, owners)).toBe(migrated);
});
