import { expect, test } from 'vitest';
import { AppCluster, web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { isUnproven } from './probation.ts';
import { migrationIn, regressionOf } from './regression.ts';

const worker = { ...web, name: 'worker', path: '', instances: { min: 1, max: 1 } };

function untilLive(cluster: AppCluster, plan = {}): AppCluster {
  cluster.deploy(plan);
  for (let i = 0; i < 60 && cluster.app.rollout.phase !== 'live'; i++) cluster.run(1);

  return cluster;
}

/** Lets the peers report that the instances of the live release have ended so often. */
function crash(cluster: AppCluster, times: number, more = {}): void {
  const { live } = cluster.app;
  const failing = { state: 'failing', restarts: times - 1, problem: 'exit code 1', ...more };

  cluster.amend = (_peer, report) => ({
    ...report,
    instances: report.instances.map((one) => (one.release === live && one.service ? { ...one, ...failing } : one)),
  });
  cluster.run(1);
}

test('LIVE-1: a release serves at once, and is proven after 10 s, or after the time in its file', () => {
  for (const [healthyMs, seconds] of [
    [undefined, 10],
    [30_000, 30],
  ]) {
    const cluster = untilLive(new AppCluster('abc'), { healthyMs });
    cluster.run(seconds - 1);
    expect([cluster.app.live, isUnproven(cluster.app)]).toEqual([1, true]);

    cluster.run(1);
    expect(isUnproven(cluster.app)).toBe(false);
  }

  expect(isUnproven(untilLive(new AppCluster('abc'), { healthyMs: 0 }).app)).toBe(false);
});

test('LIVE-1: a first release that ends after 4 s has crashed, until it has run for five minutes', () => {
  const cluster = untilLive(new AppCluster('abc'));
  cluster.run(4);

  crash(cluster, 1);
  expect(cluster.app.rollout.probation.crash).toBe('web.1 on peer a has ended soon after its start: exit code 1');

  cluster.amend = (_peer, report) => report;
  cluster.run(302);
  expect(cluster.app.rollout.probation).toBeUndefined();
});

test('a container may end twice, and then has to run for the whole time', () => {
  const cluster = untilLive(new AppCluster('abc'));
  cluster.run(8);

  crash(cluster, 2, { isolation: 'container' });
  expect(isUnproven(cluster.app)).toBe(true);

  crash(cluster, 3, { isolation: 'container' });
  expect(cluster.app.rollout.probation.crash).toContain('has ended 3 times');
});

test.each([
  [1, 1, 1],
  [60, 2, 2],
  [60, 3, 1],
  [400, 3, 2],
])('%i s after v2 became live, %i crashes leave v%i', (seconds, times, live) => {
  const cluster = untilLive(untilLive(new AppCluster('abc')));
  cluster.run(seconds);

  crash(cluster, times);
  cluster.run(10);

  expect(cluster.app.live).toBe(live);
});

test('a release that may have migrated data stays although it crashes', () => {
  const cluster = untilLive(untilLive(new AppCluster('abc')), { prepare: 'migrate' });

  crash(cluster, 3);
  cluster.run(30);

  const { app, hosts } = cluster;
  expect([app.live, migrationIn(app, regressionOf(app, hosts))]).toEqual([2, expect.stringContaining('migrated')]);
});

test.each([
  [20, 1],
  [3_600, 2],
])('a broken worker that was paused fails its release when it starts after %i s, and v%i stays', (seconds, live) => {
  const cluster = new AppCluster('abc', { fault: ({ command }) => (command === 'bad' ? 'exit code 1' : undefined) });
  untilLive(cluster, { services: [web, worker] });
  cluster.app = { ...cluster.app, paused: ['worker'] };
  untilLive(cluster, { services: [web, { ...worker, command: 'bad' }] });
  cluster.run(seconds);
  expect(isUnproven(cluster.app)).toBe(false);

  cluster.app = { ...cluster.app, paused: [] };
  expect(isUnproven(cluster.app)).toBe(true);
  cluster.run(20);

  const { undone, probation } = cluster.app.rollout;
  expect([cluster.app.live, undone?.reason ?? probation.crash]).toEqual([live, expect.stringMatching(/^worker/)]);
});
