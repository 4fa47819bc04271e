import { expect, test } from 'vitest';
import { type Follower, mapRings } from './ringMap.ts';

/**
 * Peers by their positions, each with its successor and the peers after that. `-` means no successor, and 'down' that
 * the peer does not run.
 */
function cluster(
  ...peers: readonly (readonly [place: string, behind: string, isDown?: 'down'])[]
): readonly Follower[] {
  return peers.map(([place, behind, isDown]) => ({
    name: place,
    place,
    isUp: isDown === undefined,
    successor: behind.startsWith('-') ? undefined : behind.split(' ')[0],
    behind: behind.split(' ').slice(1),
  }));
}

test('two rings are told apart by the successors of their peers', () => {
  const rings = mapRings(cluster(['a', 'c'], ['b', 'd'], ['c', 'e'], ['d', 'b'], ['e', 'a']));
  expect(rings.map(({ names }) => names)).toEqual([
    ['a', 'c', 'e'],
    ['b', 'd'],
  ]);
});

test('a peer that no pointer of the ring leads to is on a branch', () => {
  const [ring, ...others] = mapRings(cluster(['a', 'b'], ['b', 'e'], ['c', 'd'], ['d', 'e'], ['e', 'a']));
  expect(others).toEqual([]);
  expect(ring!.names).toEqual(['a', 'b', 'c', 'd', 'e']);
  expect(ring!.hanging).toEqual([
    { name: 'c', by: 'd', root: 'e', depth: 2 },
    { name: 'd', by: 'e', root: 'e', depth: 1 },
  ]);
});

test('a ring that lost a peer is still one ring, and the peer that is down keeps its position in it', () => {
  const rings = mapRings(cluster(['a', 'b c d'], ['b', 'c d a', 'down'], ['c', 'd a'], ['d', 'a b c']));
  expect(rings).toEqual([{ names: ['a', 'b', 'c', 'd'], hanging: [] }]);
});

test('a ring is open if one peer has lost all peers after it', () => {
  const rings = mapRings(cluster(['a', 'b'], ['b', '-'], ['c', 'a']));
  expect(rings).toEqual([{ names: ['a', 'b', 'c'], hanging: [] }]);
});

test('a single peer is a ring, and a peer without a successor is in none', () => {
  expect(mapRings(cluster(['a', 'a'], ['b', '-']))).toEqual([{ names: ['a'], hanging: [] }]);
});

test('a peer that lost its successor while others close the ring is on a branch without a successor', () => {
  const [ring] = mapRings(cluster(['a', 'b c d'], ['b', 'd a'], ['c', '- d a'], ['d', 'a b']));
  expect(ring!.hanging).toEqual([{ name: 'c', by: undefined, root: 'd', depth: 1 }]);
});
