import { expect, test } from 'vitest';
import { AppCluster, web } from '../../../test/fixtures/rigs/appCluster.ts';
import { orderFor } from './order.ts';

function deployed(peers: string, instances = 2, seconds = 5): AppCluster {
  const cluster = new AppCluster(peers);
  cluster.deploy({ services: [{ ...web, instances: { min: instances, max: instances } }] });
  cluster.run(seconds);
  return cluster;
}

test('instances spread over the peers, and nothing changes after that', () => {
  expect(deployed('abc').shown).toBe('1av1 2bv1');
  const cluster = deployed('abc', 4);
  expect(cluster.shown).toBe('1av1 2bv1 3cv1 4av1');
  expect(cluster.steps(200)).toEqual(['1av1 2bv1 3cv1 4av1']);
});

test('a worker with one instance gets more from selfman scale', () => {
  const cluster = new AppCluster('abc');
  const instances = { min: 1, max: 1 };
  cluster.deploy({ services: [{ ...web, path: '', instances }] });
  cluster.run(10);

  cluster.app = { ...cluster.app, overrides: { web: { count: { min: 3, max: 3 }, instead: instances } } };
  cluster.run(10);

  expect(cluster.shown).toBe('1av1 2bv1 3cv1');
});

test('what was lost with a peer runs elsewhere at once', () => {
  const cluster = deployed('abc');
  cluster.kill('a');
  expect(cluster.steps(3)).toEqual(['2bv1 3cv1']);
});

test('a new release is tried with one instance, then replaces one after the other, and none ends before its successor is ready', () => {
  const cluster = deployed('abc');
  cluster.deploy();
  let least = 2;
  const steps: string[] = [];
  cluster.run(20, () => {
    least = Math.min(least, cluster.stage.ready('shop', 'web'));
    if (steps.at(-1) !== cluster.shown) steps.push(cluster.shown);
  });
  expect(steps).toEqual(['1av1 2bv1 3cv2', '1av1 3cv2 4av2', '3cv2 4av2']);
  expect([least, cluster.app.live, cluster.app.rollout?.phase]).toEqual([2, 2, 'live']);
});

test('before a peer stops, its instances run elsewhere; if all stop, they end', () => {
  const cluster = deployed('abc');
  cluster.leave('a');
  expect(cluster.steps(5)).toEqual(['1av1 2bv1 3cv1', '2bv1 3cv1']);
  for (const peer of 'bc') cluster.leave(peer);
  cluster.run(3);
  expect(cluster.shown).toBe('');
});

test('a stopped application has none, and one with fewer instances keeps those on different peers', () => {
  const cluster = deployed('abc', 4);
  cluster.app = { ...cluster.app, overrides: { web: { count: { min: 3, max: 3 }, instead: { min: 4, max: 4 } } } };
  cluster.run(2);
  expect(cluster.shown).toMatch(/^\d[abc]v1 \d[abc]v1 \d[abc]v1$/);
  expect(new Set(cluster.placed.instances.map(({ peer }) => peer)).size).toBe(3);
  cluster.app = { ...cluster.app, isStopped: true };
  cluster.run(2);
  expect(cluster.shown).toBe('');
});

test('the policy gives a service less than its file asks for, and it may be changed while the service runs', () => {
  const cluster = new AppCluster('abc');
  cluster.allowed = { instances: 2, memoryBytes: 2 ** 19 };
  cluster.deploy({ services: [{ ...web, instances: { min: 4, max: 8 } }] });
  cluster.run(5);
  expect(cluster.shown).toBe('1av1 2bv1');
  const { assignments } = orderFor('a', [{ app: cluster.app, placed: cluster.placed }], cluster.hosts, new Set());
  expect(assignments.map(({ memoryBytes }) => memoryBytes)).toEqual([2 ** 19]);
  cluster.allowed = { ...cluster.allowed, instances: 100 };
  cluster.run(5);
  expect(cluster.shown).toBe('1av1 2bv1 3cv1 4av1');
});

test('instances that are placed together fit into the memory of a peer together', () => {
  const cluster = new AppCluster('ab');
  const [host] = cluster.hosts;
  const half = { ...web, memoryBytes: host!.freeBytes / 2, instances: { min: 5, max: 5 } };
  cluster.deploy({ services: [half] });
  cluster.run(1);
  expect(cluster.shown).toBe('1av1 2bv1 3av1 4bv1');
});

test('a peer that comes back gets instances again, one a minute, each before the old one ends', () => {
  const cluster = deployed('ab', 6);
  cluster.begin('c');
  const least: number[] = [];
  cluster.run(300, () => least.push(cluster.stage.ready('shop', 'web')));
  const on = (peer: string) => cluster.placed.instances.filter((one) => one.peer === peer).length;
  expect(['a', 'b', 'c'].map(on)).toEqual([2, 2, 2]);
  expect(Math.min(...least)).toBe(6);
});

test('a worker with one instance never runs twice: its successor starts after its end, or when its peer is gone for long', () => {
  const cluster = new AppCluster('abc');
  const services = [{ ...web, path: '', instances: { min: 1, max: 1 } }];
  cluster.deploy({ services });
  cluster.run(8);
  cluster.deploy({ services });
  const seen = new Set<number>();
  cluster.run(20, () => seen.add(cluster.stage.ready('shop', 'web')));
  expect([cluster.app.live, [...seen].sort()]).toEqual([2, [0, 1]]);
  cluster.kill(cluster.placed.instances[0]!.peer);
  cluster.run(15);
  expect(cluster.stage.ready('shop', 'web')).toBe(0);
  cluster.run(5);
  expect(cluster.stage.ready('shop', 'web')).toBe(1);
  cluster.leave(cluster.placed.instances[0]!.peer);
  cluster.run(5);
  expect([cluster.stage.ready('shop', 'web'), cluster.hosts.length]).toEqual([1, 2]);
});

test('after a failure of the store, instances stay on peers that have not reported yet', () => {
  const cluster = deployed('abc', 3);
  cluster.nowMs += 60_000;
  for (const peer of 'abc') cluster.hush(peer, true);
  expect(cluster.steps(3)).toEqual(['1av1 2bv1 3cv1']);
  cluster.hush('a', false);
  expect(cluster.steps(3)).toEqual(['1av1 2bv1 3cv1']);
  // One that never reports runs nothing, such as a peer that was started again without applications.
  cluster.hush('b', false);
  cluster.run(20);
  expect(cluster.shown).toMatch(/^1av1 2bv1 4[ab]v1$/);
});

test('a service may have the name of something that every object has', () => {
  const cluster = new AppCluster('ab');
  cluster.deploy({ services: [{ ...web, name: 'constructor' }] });
  cluster.run(5);
  expect(cluster.stage.ready('shop', 'constructor')).toBe(2);
});

test.each([
  ['a web service', 'kill', web],
  ['a web service', 'leave', web],
  ['a single worker', 'kill', { ...web, path: '', instances: { min: 1, max: 1 } }],
  ['a single worker', 'leave', { ...web, path: '', instances: { min: 1, max: 1 } }],
] as const)('QUAR-2: %s leaves a quarantined peer, and returns after a %s of the others', (_, end, service) => {
  const cluster = new AppCluster('abc');
  const peers = () => cluster.placed.instances.map(({ peer }) => peer);
  cluster.deploy({ services: [service] });
  cluster.run(30);
  expect(peers()).toContain('a');

  cluster.quarantined.add('a');
  cluster.run(30);
  expect(peers()).not.toContain('a');
  expect(cluster.stage.ready('shop', 'web')).toBe(service.instances.min);

  for (const peer of 'bc') cluster[end](peer);
  cluster.run(60);
  expect(new Set(peers())).toEqual(new Set('a'));

  expect(cluster.steps(30)).toHaveLength(1);
  expect(cluster.stage.ready('shop', 'web')).toBe(service.instances.min);
});
