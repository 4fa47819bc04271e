import { expect, test } from 'vitest';
import { AppCluster } from '../../../../test/fixtures/rigs/appCluster.ts';
import { containerService } from '../../../../test/fixtures/rigs/containerService.ts';
import { releaseOf } from '../app.ts';
import { orderFor } from '../order.ts';
import { leavingLayersOf } from './layerOrder.ts';
import { withUnchanged } from './unchangedServices.ts';

const containers = { isRoot: true, architecture: 'amd64', missing: [] };

/** `copy.state` is what the target of each transfer reports. Its instance waits meanwhile. */
function clusterWith(service = containerService('web')) {
  const cluster = new AppCluster('abc');
  cluster.hasSafeDefaults = true;
  const copy = { state: 'copying' };
  cluster.amend = (peer, report) => {
    const taken = Object.values(cluster.placed.layers ?? {}).filter(({ transfer }) => transfer?.to === peer);
    const layers = taken.map(({ name, transfer }) => ({ name, transfer: transfer.id, state: copy.state }));
    const instances = report.instances.map((one) => ({
      ...one,
      // A container that keeps running passes to the next release.
      release: cluster.placed.instances.find(({ id }) => id === one.id)?.release ?? one.release,
      state: taken.length > 0 ? 'starting' : one.state,
    }));
    return { ...report, containers, layers, instances };
  };
  deploy(cluster, service);

  return { cluster, copy, layer: () => cluster.placed.layers?.[service.name] };
}

function deploy(cluster, service) {
  const next = { services: [service], secrets: {} };
  cluster.deploy({ services: withUnchanged(next, releaseOf(cluster.app, cluster.app.live), () => false) });
  cluster.run(60);
}

const peersOf = ({ placed }) => placed.instances.map(({ peer }) => peer).join('');
const assignmentAt = ({ app, placed, hosts }, peer) =>
  orderFor(peer, [{ app, placed }], hosts, new Set()).assignments[0];

test.each(['web', 'worker'])(
  '%s runs during the first copy, and its successor waits for the last (CONT-14)',
  (service) => {
    const { cluster, copy, layer } = clusterWith(containerService(service));
    const { name, peer } = layer();
    expect(assignmentAt(cluster, peer).layer).toBe(name);

    cluster.leave(peer);
    cluster.run(30);
    const { to } = layer().transfer;
    expect(peersOf(cluster)).toContain(peer);

    copy.state = 'copied';
    cluster.run(5);
    expect(peersOf(cluster)).toBe(to);
    expect(assignmentAt(cluster, to).reasonToWait).toBe(`it copies its files from ${peer}`);
    expect(leavingLayersOf(cluster.app, cluster.placed, cluster.hosts)).toMatchObject([{ service, peer }]);

    copy.state = 'taken';
    cluster.run(5);
    expect(layer()).toEqual({ name, peer: to, version: expect.any(String) });
    expect(assignmentAt(cluster, to)).toMatchObject({ layer: name, reasonToWait: undefined });
    expect(leavingLayersOf(cluster.app, cluster.placed, cluster.hosts)).toEqual([]);
  },
);

test('a stopped service keeps its layer, also through a drain', () => {
  const { cluster, copy, layer } = clusterWith();
  const { name, peer } = layer();

  cluster.app = { ...cluster.app, isStopped: true };
  cluster.run(10);
  cluster.leave(peer);
  expect(leavingLayersOf(cluster.app, cluster.placed, cluster.hosts)).toHaveLength(1);

  copy.state = 'taken';
  cluster.run(10);
  cluster.app = { ...cluster.app, isStopped: false };
  cluster.run(10);
  expect(layer().peer).not.toBe(peer);
  expect(assignmentAt(cluster, layer().peer).layer).toBe(name);
});

test('another peer takes the copy if its target is lost', () => {
  const { cluster, layer } = clusterWith();
  const { peer } = layer();
  cluster.leave(peer);
  cluster.run(5);

  const { to } = layer().transfer;
  cluster.kill(to);
  cluster.run(30);

  expect(peersOf(cluster)).toContain(peer);
  expect([peer, to]).not.toContain(layer().transfer.to);
});

test('a layer whose last pass fails holds the drain, and its service returns to it', () => {
  const { cluster, copy, layer } = clusterWith();
  const before = layer();
  cluster.leave(before.peer);
  copy.state = 'copied';
  cluster.run(10);

  copy.state = 'failed';
  cluster.run(10);
  expect(leavingLayersOf(cluster.app, cluster.placed, cluster.hosts)).toMatchObject([{ hasFailed: true }]);

  cluster.stay(before.peer);
  cluster.run(10);
  expect(layer()).toEqual(before);
  expect(assignmentAt(cluster, before.peer).layer).toBe(before.name);
});

test('a service waits for a peer that reboots during the copy', () => {
  const { cluster, copy, layer } = clusterWith();
  const { name, peer } = layer();
  cluster.leave(peer);
  cluster.run(5);
  cluster.kill(peer);
  cluster.run(120);

  cluster.stay(peer);
  cluster.begin(peer);
  cluster.run(5);
  copy.state = 'taken';
  cluster.run(5);
  expect(assignmentAt(cluster, peersOf(cluster)).layer).toBe(name);
});

test.each([
  ['worker', {}],
  ['web', {}],
  ['web', { domains: ['example.org'] }],
])('a release that leaves the container of %s alone keeps its layer: %j', (name, change) => {
  const { cluster, layer } = clusterWith(containerService(name));
  const before = layer();

  for (const live of [2, 3]) {
    deploy(cluster, { ...containerService(name), ...change });
    expect([cluster.app.live, layer()]).toEqual([live, before]);
    expect(assignmentAt(cluster, before.peer)).toMatchObject({ release: live, layer: before.name });
  }
});

test('a rollback keeps the layer of an unchanged container', () => {
  const { cluster, layer } = clusterWith();
  const before = layer();
  deploy(cluster, containerService('web'));

  const rollout = { ...cluster.app.rollout, to: 1, phase: 'replacing', rolledBackBy: 'ann', probation: undefined };
  cluster.app = { ...cluster.app, rollout };
  for (let second = 0; second < 60; second++) {
    cluster.run(1);
    expect(cluster.placed.instances.length).toBeLessThan(2);
  }

  expect([cluster.app.live, layer()]).toEqual([1, before]);
  expect(assignmentAt(cluster, before.peer)).toMatchObject({ release: 1, layer: before.name });
});

test.each([
  ['a changed service', (cluster) => deploy(cluster, { ...containerService('web'), environment: { NEW: '1' } })],
  ['a restart', (cluster) => Object.assign(cluster, { app: { ...cluster.app, restarts: 1 } })],
  ['the loss of the peer', (cluster) => cluster.kill(cluster.placed.layers.web.peer)],
])('after %s the container starts clean', (_cause, change) => {
  const { cluster, layer } = clusterWith();
  const { name } = layer();

  change(cluster);
  cluster.run(40);

  expect(layer().name).not.toBe(name);
  expect(assignmentAt(cluster, peersOf(cluster))).toMatchObject({ layer: layer().name, reasonToWait: undefined });
});

test('replicas have no layer', () => {
  const { layer } = clusterWith({ ...containerService('web'), instances: { min: 2, max: 2 } });

  expect(layer()).toBeUndefined();
});
