import { expect, test } from 'vitest';
import { OverlayCluster } from '../../../test/fixtures/rigs/overlayCluster.ts';
import { levelHint } from './index.ts';

/** The version that `of` runs, as `by` knows it. */
function versionOf(cluster: OverlayCluster, by: string, of: string): string {
  const { view, versions } = cluster.of(by);
  return versions.of(view!.peers.find(({ name }) => name === of)!).program;
}

function mixedCluster(seed: number): OverlayCluster {
  const cluster = new OverlayCluster(seed);
  cluster.add('a');
  cluster.universe.runFor(1_000);
  cluster.level = 0;
  cluster.add('b', ['a']);
  cluster.universe.runFor(3_000);
  cluster.level = 1;
  return cluster;
}

test('a peer that does not announce its version counts as one of the first release', () => {
  const cluster = mixedCluster(1);
  expect([versionOf(cluster, 'b', 'a'), versionOf(cluster, 'a', 'b')]).toEqual(['0.1', '0.1.0']);
});

test('a version holds for one generation: the old program can be started again', () => {
  const cluster = mixedCluster(2);
  cluster.host('b').restart();
  cluster.universe.runFor(5_000);
  expect(versionOf(cluster, 'a', 'b')).toBe('0.1');
  cluster.level = 0;
  cluster.host('b').restart();
  cluster.universe.runFor(5_000);
  expect(versionOf(cluster, 'a', 'b')).toBe('0.1.0');
});

test('a version announced with a fast clock is replaced by that of the next generation', () => {
  const cluster = mixedCluster(3);
  cluster.host('b').clock.jump(3_600_000);
  cluster.host('b').restart();
  cluster.universe.runFor(5_000);
  cluster.host('b').clock.jump(-3_600_000);
  cluster.host('b').restart();
  cluster.universe.runFor(5_000);
  expect(versionOf(cluster, 'a', 'b')).toBe('0.1');
});

test('after the level is raised, older programs are refused for good, whether they are present, come back or are new', () => {
  const cluster = mixedCluster(4);
  const { topic, version, bytes } = levelHint(1);
  cluster.of('a').publish!.tell({ topic, version, bytes });
  cluster.universe.runFor(5_000);
  expect(cluster.of('b').trouble.at(-1)).toMatchObject({ isFinal: true });
  expect(cluster.of('b').trouble.at(-1)!.reason).toContain('feature level 1');
  cluster.level = 0;
  cluster.add('c', ['a']);
  cluster.universe.runFor(5_000);
  expect(cluster.of('c').trouble).toMatchObject([{ isFinal: true }]);
  expect(cluster.opinion('a')).not.toContain('c:alive');
});

test('after the level is raised, current programs join and come back, even if messages are lost or reordered', () => {
  const cluster = new OverlayCluster(5, { lossProbability: 0.2 });
  cluster.add('a');
  const { topic, version, bytes } = levelHint(1);
  cluster.universe.runFor(1_000);
  cluster.of('a').publish!.tell({ topic, version, bytes });
  for (const name of ['b', 'c', 'd']) cluster.add(name, ['a']);
  cluster.universe.runFor(10_000);
  for (const name of ['a', 'b', 'c', 'd']) cluster.host(name).restart();
  cluster.universe.runFor(10_000);
  for (const name of ['a', 'b', 'c', 'd']) {
    expect(cluster.of(name).trouble.filter(({ isFinal }) => isFinal)).toEqual([]);
    expect(cluster.opinion(name)).toEqual(['a:alive', 'b:alive', 'c:alive', 'd:alive']);
  }
});
