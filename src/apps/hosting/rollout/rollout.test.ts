import { expect, test } from 'vitest';
import { AppCluster, web } from '../../../../test/fixtures/rigs/appCluster.ts';
import type { Traffic } from '../instance.ts';
import { bucketOf } from '../scaling/latency.ts';

/** Returns the counters of a release: requests, failures and latencies. */
function counted(release: number, requests: number, failures = 0, ms = 20): Traffic {
  const latencies = new Array<number>(64).fill(0);
  latencies[bucketOf(ms)] = requests;
  return { app: 'shop', service: 'web', release, requests, failures, cpuMs: 0, latencies, idleLatencies: [] };
}

/** A cluster whose second release is a canary with a tenth of 200 requests per second. */
function withCanary(next: (seconds: number) => Traffic, seconds: number, old = 180): AppCluster {
  const cluster = new AppCluster('abc', { fault: ({ release }) => (release === 9 ? 'exit code 1' : undefined) });
  cluster.deploy();
  cluster.run(5);
  cluster.deploy();
  let passed = 0;
  cluster.run(seconds, () => {
    passed++;
    cluster.traffic = [counted(1, Math.floor(old * passed)), next(passed)];
  });
  return cluster;
}

test('a good release serves after half a minute as a canary', () => {
  const cluster = withCanary((passed) => counted(2, 20 * passed), 60);
  expect([cluster.app.live, cluster.app.rollout]).toEqual([2, expect.objectContaining({ phase: 'live' })]);
  expect(cluster.app.rollout!.sinceMs - cluster.app.rollout!.beganMs).toBeLessThan(50_000);
});

test('a release that fails is taken back within seconds, and the old one never had fewer instances', () => {
  const cluster = withCanary((passed) => counted(2, 20 * passed, 20 * passed), 6);
  expect(cluster.app.live).toBe(1);
  expect(cluster.app.rollout).toMatchObject({
    phase: 'back',
    reason: expect.stringMatching(/^\d+ of \d+ requests failed/),
  });
  expect(cluster.shown).toBe('1av1 2bv1');
});

test('a release that fails is also taken back where few requests come: four a second, or one', () => {
  for (const each of [0.4, 0.1]) {
    const count = (passed: number): number => Math.floor(each * passed);
    const cluster = withCanary((passed) => counted(2, count(passed), count(passed)), 40, 9 * each);
    expect([cluster.app.live, cluster.app.rollout?.phase]).toEqual([1, 'back']);
  }
});

test('a release that is twice as slow is taken back', () => {
  const cluster = withCanary((passed) => counted(2, 20 * passed, 0, 60), 12);
  expect(cluster.app.rollout).toMatchObject({
    phase: 'back',
    reason: expect.stringContaining('nine of ten answers took'),
  });
});

test('a few failures that the old release has too say nothing', () => {
  const cluster = withCanary((passed) => counted(2, 20 * passed, Math.floor(passed / 10)), 60);
  expect(cluster.app.live).toBe(2);
});

test('a release that does not start is not tried again; without an old one it is', () => {
  const fault = () => 'exit code 1, Cannot find module';
  const first = new AppCluster('abc', { fault });
  first.deploy();
  first.run(30);
  expect(first.app.rollout).toMatchObject({ phase: 'failing', reason: expect.stringContaining('Cannot find module') });
  expect(first.placed.instances).toHaveLength(2);
  const second = new AppCluster('abc', { fault: ({ release }) => (release === 2 ? fault() : undefined) });
  second.deploy();
  second.run(5);
  second.deploy();
  second.run(5);
  expect([second.app.rollout?.phase, second.shown]).toEqual(['back', '1av1 2bv1']);
});

test('a release that needs more memory than any peer has is taken back, and says so', () => {
  const cluster = new AppCluster('abc');
  cluster.deploy();
  cluster.run(5);
  cluster.deploy({ services: [{ ...web, memoryBytes: 2 ** 40 }] });
  cluster.run(12);
  expect(cluster.app.rollout).toMatchObject({
    phase: 'back',
    reason: expect.stringContaining('no peer has 1048576 MB'),
  });
  expect(cluster.stage.ready('shop', 'web')).toBe(2);
});

test('another manager finishes a rollout', () => {
  const cluster = new AppCluster('abc');
  cluster.deploy();
  cluster.run(5);
  cluster.deploy();
  for (let i = 0; i < 20; i++) {
    cluster.takeOver();
    cluster.run(3);
  }
  cluster.run(10);
  expect([cluster.app.live, cluster.stage.ready('shop', 'web')]).toEqual([2, 2]);
});

test('a release is prepared once, before it gets requests; if that fails, the old one goes on', () => {
  const cluster = new AppCluster('abc', { fault: ({ command }) => (command === 'bad' ? 'exit code 1' : undefined) });
  cluster.deploy({ prepare: 'migrate' });
  cluster.run(10);
  expect([cluster.app.live, cluster.stage.runs]).toEqual([1, ['shop prepare@v1']]);

  cluster.deploy({ prepare: 'bad' });
  cluster.run(10);
  expect([cluster.app.rollout?.phase, cluster.shown]).toEqual(['back', '1av1 2bv1']);
});

test('no instance and no job of a first release starts after its release command has failed', () => {
  const cluster = new AppCluster('abc', { fault: ({ command }) => (command === 'bad' ? 'exit code 1' : undefined) });
  cluster.deploy({ prepare: 'bad', jobs: [{ ...web, name: 'report', schedule: '* * * * *' }] });
  expect(cluster.steps(70)).toEqual(['']);

  cluster.takeOver();
  expect(cluster.steps(70)).toEqual(['']);
  expect([cluster.app.rollout?.phase, cluster.stage.runs]).toEqual(['failing', ['shop prepare@v1']]);

  cluster.deploy({ prepare: 'migrate' });
  cluster.run(10);
  expect(cluster.app.live).toBe(2);
});

test('a first release that lacked memory for a while still waits for its release command', () => {
  const cluster = new AppCluster('abc', { runMs: 60_000 });
  cluster.deploy({ prepare: 'migrate', services: [{ ...web, memoryBytes: 2 ** 40 }] });
  cluster.run(20);
  expect(cluster.app.rollout?.phase).toBe('failing');

  cluster.allowed = { instances: 2, memoryBytes: 2 ** 20 };
  expect(cluster.steps(30)).toEqual(['']);

  cluster.run(20);
  expect(cluster.app.live).toBe(1);
});

test('releases that never start do not push out those that served', () => {
  const cluster = new AppCluster('abc', { fault: ({ release }) => (release > 2 ? 'exit code 1' : undefined) });
  for (let i = 0; i < 10; i++) {
    cluster.deploy();
    cluster.run(30);
  }
  expect([cluster.app.live, cluster.app.releases.map(({ number }) => number)]).toEqual([2, [1, 2, 6, 7, 8, 9, 10]]);
});
