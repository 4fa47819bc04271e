import { expect, test } from 'vitest';
import { AddressPool } from './addresses.ts';
import { AddressTable } from './addressTable.ts';
import { directRoutesOf } from './directRoutes.ts';

/** `peer`: missing for this one. */
const instance = (id, { peer, ...more } = {}) => ({
  id,
  release: 1,
  state: 'ready',
  ports: [80],
  ...(peer && { runner: { peer } }),
  ...more,
});

/** Returns the TCP routes from `proxy` to `web`, with the ids of their targets. */
function routes(webs, { proxies = [instance('proxy.1')], withdrawn = [], release = 1 } = {}) {
  const endpoint = (service, instances) => ({
    app: 'shop',
    service,
    kind: 'container',
    names: [],
    release: 1,
    instances,
  });
  const addresses = new AddressTable();
  addresses.follow([endpoint('proxy', proxies), endpoint('web', webs)], [{ app: 'shop', id: 'proxy.1' }]);

  const local = webs.filter(({ id, runner }) => runner === undefined && !withdrawn.includes(id));
  const open = new Map(local.map(({ id }) => [addresses.addressOfInstance('shop', id), { tcp: [80], udp: [] }]));
  const idOf = (address) => addresses.destinations.get(address).instance?.id ?? 'runner';

  return directRoutesOf({ app: 'shop', service: 'proxy', release }, addresses, open)
    .filter(({ protocol }) => protocol === 'tcp')
    .map(({ ports, targets }) => `${ports}: ${targets.map(idOf).sort().join(' ')}`);
}

test('the only instance gets all ports, but only the reported ones until it is ready (CONT-9)', () => {
  expect(routes([instance('a')])).toEqual(['all: a']);
  expect(routes([instance('a', { state: 'starting' })])).toEqual(['80: a']);
  expect(routes([instance('a', { state: 'starting', ports: [] })])).toEqual([]);
});

test('a connection to one that stops is left to the runner, which waits for the next', () => {
  expect(routes([instance('a')], { withdrawn: ['a'] })).toEqual([]);
  expect(routes([instance('a', { state: 'stopping' }), instance('b')])).toEqual(['80: b']);
});

test('a caller stays with its release, also on another peer', () => {
  const webs = [instance('old'), instance('new', { release: 2, peer: 'b' })];

  expect(routes(webs)).toEqual(['80: old']);
  expect(routes(webs, { release: 2 })).toEqual([]);
});

test('an instance on another peer gets its share, unless a caller runs beside it', () => {
  const webs = [instance('a'), instance('b', { peer: 'b' }), instance('c', { peer: 'c' })];

  expect(routes(webs)).toEqual(['80: a runner runner']);
  expect(routes(webs, { proxies: [instance('proxy.1'), instance('proxy.2', { peer: 'b' })] })).toEqual([
    '80: a runner',
  ]);
});

test('peers give equal keys equal addresses, which stay, also if hashes collide', () => {
  const keys = Array.from({ length: 200 }, (_, i) => `key ${i}`);
  const addressesIn = (pool, wanted) => {
    pool.follow(new Set(wanted));
    return keys.map((key) => pool.of(key));
  };
  const [one, other] = [1, 2].map(() => new AddressPool({ first: 64, count: 1 }));

  const addresses = addressesIn(one, keys);
  expect(new Set(addresses).size).toBe(keys.length);
  expect(addressesIn(other, keys.toReversed())).toEqual(addresses);
  expect(addressesIn(one, ['earlier', ...keys])).toEqual(addresses);
});
