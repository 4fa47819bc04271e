import { expect, test } from 'vitest';
import { withPrimary } from './dataRecords.ts';
import { assertFolderStep, assertReplicatedStep } from './invariants.ts';

const version = 7;
const hosts = new Map([
  [
    'a',
    {
      peer: 'a',
      claims: { web: 'one' },
      databases: { x: { timeline: 2, confirmed: version - 1 } },
      folders: { x: { settled: ['b'] } },
    },
  ],
  ['c', { peer: 'c', claims: { web: 'two' }, databases: { x: { timeline: 1 } }, folders: {} }],
]);
const situationOf = (peer) => ({ self: hosts.get(peer), hosts });

const database = {
  kind: 'database',
  id: 'x',
  term: 1,
  lineage: 'l',
  primary: 'a',
  sync: 'b',
  next: 'd',
  isAlone: false,
};

test.each([
  ['PG-1', { ...withPrimary(database, 'b'), term: 1 }],
  ['PG-2', withPrimary(database, 'c')],
  ['PG-3', { sync: 'd' }],
  ['PG-4', { next: 'c' }],
  ['PG-5', { ...withPrimary(database, 'b'), isAlone: true }],
])('a decision about a database that violates %s is not written', (invariant, change) => {
  expect(() => assertReplicatedStep(database, { ...database, ...change }, version, situationOf('a'))).toThrow(
    invariant,
  );
});

const folder = { id: 'x', name: 'web', primary: 'a', openFor: '', isNew: false, current: ['b'] };

test.each([
  ['KEEP-1', 'c', { openFor: 'two' }],
  ['KEEP-2', 'a', { primary: 'c' }],
  ['KEEP-3', 'c', { primary: 'b' }],
])('a decision about a folder that violates %s is not written', (invariant, peer, change) => {
  expect(() => assertFolderStep(folder, { ...folder, ...change }, situationOf(peer))).toThrow(invariant);
});
