import { expect, test } from 'vitest';
import { AppCluster, web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { containerService } from '../../../../test/fixtures/rigs/containerService.ts';
import { shortDigest } from '../containers/imageOrder.ts';
import { orderFor, withoutStore } from '../order.ts';

const containers = { isRoot: true, architecture: 'amd64', missing: [] };
const keeper = { ...web, keep: 'data', instances: { min: 1, max: 1 } };
const worker = containerService('worker');
const orderAt = ({ app, placed, hosts }, peer) => orderFor(peer, [{ app, placed }], hosts, new Set());
const changing = (changeOf) => (_peer, report) => ({
  ...report,
  containers,
  instances: report.instances.map((one) => ({ ...one, ...changeOf(one) })),
});

test('SLOW-1: an instance that fails its check is no healthy sibling', () => {
  const cluster = new AppCluster('ab');
  cluster.deploy();
  cluster.run(5);
  cluster.amend = changing(({ id }) => id === 'web.1' && { failedCheck: 'answering' });

  expect([...'ab'].map((peer) => orderAt(cluster, peer).assignments[0].standing)).toEqual([
    { isLive: true, hasHealthySibling: true },
    { isLive: true, hasHealthySibling: false },
  ]);
});

test('SLOW-1: a peer without the store relies on no sibling', () => {
  const cluster = new AppCluster('ab');
  cluster.deploy();
  cluster.run(5);
  const { assignments } = orderAt(cluster, 'a');

  expect(assignments).toMatchObject([{ standing: { hasHealthySibling: true } }]);
  expect(withoutStore(assignments)).toMatchObject([{ standing: { isLive: true, hasHealthySibling: false } }]);
});

test('SLOW-2: the failure of another service does not interrupt the work on a folder', () => {
  const services = [keeper, { ...keeper, name: 'api', path: '/api' }];
  const cluster = new AppCluster('a', {
    fault: ({ release, service }) => (release === 2 && service === 'api' ? 'exit code 1' : undefined),
  });
  cluster.deploy({ services });
  cluster.run(10);

  cluster.amend = changing(
    ({ release, service }) => release === 2 && service === 'web' && { state: 'starting', isOverdue: true },
  );
  cluster.deploy({ services });
  cluster.run(60);
  expect(cluster.app.rollout.phase).toBe('replacing');

  cluster.amend = changing(() => ({}));
  cluster.run(5);
  expect(cluster.app.rollout.phase).toBe('back');
});

test.each([
  ['is installed', keeper, { installed: ['old'] }, 10],
  ['is unpacked', worker, { unpacked: [shortDigest(worker.container.image.digest)] }, 10],
  ['has taken too long', worker, {}, 250],
  ['is on an older peer', worker, { unpacked: undefined }, 10],
])('SLOW-3: a single instance serves until the target of a rollback %s', (_name, service, prepared, seconds) => {
  const cluster = new AppCluster('a');
  cluster.amend = (_peer, report) => ({ ...report, containers, unpacked: [] });
  for (const files of ['old', 'new']) {
    cluster.deploy({ services: [service], files });
    cluster.run(20);
  }

  cluster.app = { ...cluster.app, rollout: { ...cluster.app.rollout, to: 1, phase: 'replacing', rolledBackBy: 'ann' } };
  expect(cluster.steps(60)).toEqual([expect.stringMatching(/2av2$/)]);

  const { standby, images } = orderAt(cluster, 'a');
  expect([...standby, ...images][0]).toMatchObject(service === keeper ? { files: 'old' } : { duty: 'unpack' });

  cluster.amend = (_peer, report) => ({ ...report, containers, unpacked: [], ...prepared });
  cluster.run(seconds);
  expect(cluster.app.live).toBe(1);
});

test('a release is live without a one-off container that has failed', () => {
  const cluster = new AppCluster('a');
  cluster.amend = changing(({ state }) => state === 'ready' && { state: 'ended', problem: 'exit code 1' });
  cluster.deploy({
    services: [{ ...worker, container: { ...worker.container, command: ['mkdir'] }, hasNoRestart: true }],
  });
  cluster.run(1);
  expect(orderAt(cluster, 'a').assignments).toMatchObject([{ mayFail: true }]);

  cluster.run(10);
  expect([cluster.app.live, cluster.placed.instances]).toMatchObject([1, [{ isDone: true, failure: 'exit code 1' }]]);
});
