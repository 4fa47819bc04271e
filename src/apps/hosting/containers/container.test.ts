import { expect, test } from 'vitest';
import { AppCluster } from '../../../../test/fixtures/rigs/appCluster.ts';
import { containerService } from '../../../../test/fixtures/rigs/containerService.ts';
import { releaseOf } from '../app.ts';
import { orderFor } from '../order.ts';
import { withUnchanged } from './unchangedServices.ts';
import { withVolumeFolders } from './volumeFolders.ts';

const containers = { isRoot: true, architecture: 'amd64', missing: [] };

function clusterWith(services, amend = (_peer, _report) => ({}), peers = 'abc') {
  const cluster = new AppCluster(peers);
  cluster.amend = (peer, report) => ({ ...report, containers, ...amend(peer, report) });
  deploy(cluster, services);
  return cluster;
}

function deploy(cluster, given, secrets = {}) {
  const next = { services: withVolumeFolders(given, [], []).value, secrets };
  cluster.deploy({ secrets, services: withUnchanged(next, releaseOf(cluster.app, cluster.app.live), () => false) });
  cluster.run(20);
}

const placementOf = ({ placed }, name) => placed.instances.find(({ service }) => service === name);
const orderAt = ({ app, placed, hosts }, peer) => orderFor(peer, [{ app, placed }], hosts, new Set());
const reported =
  (name, changeOf) =>
  (_peer, { instances }) => ({
    instances: instances.map((one) => (one.service === name ? { ...one, ...changeOf() } : one)),
  });

test('a container runs only on a peer with root, the programs and its architecture', () => {
  const lacks = { a: { isRoot: false }, b: { missing: ['runc'] }, c: { architecture: 'arm64' } };
  const amend = (peer) => ({ containers: { ...containers, ...lacks[peer] } });

  expect(clusterWith([containerService('web')], amend, 'abcd').shown).toBe('1dv1');
  expect(clusterWith([containerService('web')], amend).app.rollout.reason).toContain('no peer can run the container');
});

test('services that share a volume stay together through the loss of their peer (CONT-5)', () => {
  const cluster = clusterWith([
    containerService('web', ['x']),
    containerService('side', ['x', 'y']),
    containerService('cron', ['y']),
  ]);
  const peers = () => cluster.placed.instances.map(({ peer }) => peer).join('');
  expect(peers()).toBe('aaa');

  cluster.kill('a');
  cluster.run(18);
  expect(peers()).toBe('bbb');
});

test('an instance returns to its pinned folder', () => {
  const cluster = clusterWith([containerService('db', ['x'])], (peer) => ({ pinned: peer === 'b' ? ['shop.db'] : [] }));
  cluster.kill('b');
  cluster.run(30);
  cluster.begin('b');
  cluster.run(5);

  expect(placementOf(cluster, 'db').peer).toBe('b');
});

test('KEEP-3: an instance returns to the peer of a folder that does not follow it', () => {
  const waiting = ({ instances }) => ({ instances: instances.map((one) => ({ ...one, state: 'starting' })) });
  const cluster = clusterWith([containerService('db', ['x'])], (peer, report) =>
    peer === 'b' ? { folders: { 'shop.db': 'primary' } } : waiting(report),
  );
  cluster.kill('b');
  cluster.run(60);
  cluster.begin('b');
  cluster.run(5);
  expect(placementOf(cluster, 'db').peer).not.toBe('b');

  cluster.run(25);
  expect(placementOf(cluster, 'db').peer).toBe('b');
});

test('an unchanged container outlasts a release, but not a new secret', () => {
  const services = [containerService('web'), { ...containerService('db', ['x']), references: ['KEY'] }];
  const cluster = clusterWith(services);
  const { id } = placementOf(cluster, 'db');

  deploy(cluster, services);
  expect(placementOf(cluster, 'db')).toMatchObject({ id, release: 2 });

  deploy(cluster, services, { KEY: 'new' });
  expect(placementOf(cluster, 'db').id).not.toBe(id);
});

test('a container waits for a step, which is not repeated after the loss of its peer', () => {
  let state = 'starting';
  const web = containerService('web', [], { waitsFor: [{ service: 'step', until: 'completed' }] });
  const cluster = clusterWith(
    [web, containerService('step')],
    reported('step', () => ({ state })),
  );
  expect(orderAt(cluster, 'a').assignments[0]).toMatchObject({ reasonToWait: 'it waits until step has completed' });

  state = 'ended';
  cluster.run(3);
  cluster.kill(placementOf(cluster, 'step').peer);
  cluster.run(60);

  expect(cluster.app.live).toBe(1);
  expect([...'bc'].flatMap((peer) => orderAt(cluster, peer).assignments)).toMatchObject([{ reasonToWait: undefined }]);
});

test('a container may exit while another one starts, but not afterwards', () => {
  let database = 'starting';
  const crashing = { isolation: 'container', state: 'failing', restarts: 3, sinceMs: Number.MAX_SAFE_INTEGER };
  const amend = (_peer, { instances }) => ({
    instances: instances.map((one) => ({ ...one, ...(one.service === 'db' ? { state: database } : crashing) })),
  });

  const cluster = clusterWith([containerService('web'), containerService('db')], amend);
  expect(cluster.app.rollout.phase).toBe('replacing');

  database = 'ready';
  cluster.run(2);
  expect(cluster.app.rollout.phase).toBe('failing');
});

test('three peers unpack an image, and one of its holders backs it up', () => {
  const cluster = clusterWith(
    [containerService('web')],
    (peer) => ({ images: peer < 'c' ? ['a'.repeat(12)] : [] }),
    'abcde',
  );
  const images = [...'abcde'].flatMap((peer) => orderAt(cluster, peer).images);

  expect(images.filter(({ duty }) => duty === 'unpack')).toHaveLength(3);
  expect(images.filter(({ isSavedHere }) => isSavedHere)).toMatchObject([{ holders: [{}] }]);
});

test('a worker with the default of one instance can be scaled', () => {
  const cluster = clusterWith([containerService('worker')]);
  cluster.app = { ...cluster.app, overrides: { worker: { count: { min: 3, max: 3 }, instead: { min: 1, max: 1 } } } };
  cluster.run(5);

  expect(cluster.placed.instances).toHaveLength(3);
});

test('a release whose step fails is taken back without the old step running again', () => {
  let state = 'ended';
  const web = containerService('web', [], { waitsFor: [{ service: 'step', until: 'completed' }] });
  const services = [web, containerService('step')];
  const cluster = clusterWith(
    services,
    reported('step', () => ({ state })),
  );

  state = 'failing';
  deploy(cluster, services);

  expect(cluster.app.rollout.phase).toBe('back');
  expect(placementOf(cluster, 'step')).toMatchObject({ release: 1, isDone: true });
});

test('the single containers of an application run together, whichever peer has the release already', () => {
  const cluster = clusterWith(
    [...'xyz'].map((name) => containerService(name)),
    (peer) => ({ installed: peer === 'b' ? [''] : [] }),
  );

  expect(cluster.placed.instances.map(({ peer }) => peer)).toEqual([...'aaa']);
});
