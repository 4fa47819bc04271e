import { expect, test } from 'vitest';
import { snapshot } from '../../../test/fixtures/rigs/observedSystem.ts';
import { obstaclesTo } from './obstacles.ts';

const copies = (b, c) => ({
  copies: [
    { peer: 'b', state: b },
    { peer: 'c', state: c },
  ],
});

test.for([
  ['a', 'lasting', 'only copies are on a, b', { cell: { members: ['a', 'b'], survivesFailuresNow: 0 } }],
  ['a', 'lasting', 'only copies', { cell: { members: ['a', 'a/2', 'b'], survivesFailuresNow: 0 } }],
  ['a', 'lasting', 'only copies', { cell: { members: ['a'], learners: ['a/2'], survivesFailuresNow: 0 } }],
  ['a', 'lasting', 'only copies', { cell: { members: ['a'], learners: ['b'], survivesFailuresNow: 0 } }],
  ['a', 'majority', 'or behind', { cell: { members: ['a'], learners: ['b', 'c'], survivesFailuresNow: 0 } }],
  ['a', 'majority', 'away or behind', { cell: { survivesFailuresNow: 0 } }],
  ['a', 'majority', 'no leader', { cell: { leader: '' } }],
  ['a', 'lasting', 'files of MariaDB', { folder: { isPinned: true, engine: 'MariaDB', copies: [] } }],
  ['a', 'lasting', 'only a can hold', { database: { copies: [] } }],
  ['b', 'lasting', 'would wait for b', { database: { requiresStandby: true, copies: [{ peer: 'b' }] } }],
  ['a', 'passing', 'is exposed', { database: { state: 'exposed' } }],
  ['b', 'passing', 'on c is not current', { database: copies('following', 'copying') }],
  ['c', 'passing', 'being restored', { folder: { restore: { state: 'running' } } }],
  [
    'b',
    'passing',
    'the restore of local runs on b',
    { sources: { workflows: [{ title: 'the restore of local', peer: 'b' }] } },
  ],
  ['a', 'passing', 'rolled out', { app: { rollout: { phase: 'judging' } } }],
  ['a', 'passing', 'it is held', { sources: { restraint: 'it is held' } }],
  ['a', 'lasting', 'to run shop.web', { sources: { unplaceableWithout: () => ['shop.web'] } }],
  ['a', 'lasting', 'an encoder', { stream: { source: 'srt', ingest: 'a' } }],
  ['a', 'lasting', 'has the video', { stream: { state: 'ready', copies: ['a'] } }],
  ['a', 'lasting', 'through a', { machine: { forwarded: [{ to: 'c', via: 'a' }] } }],
])('DRAIN-1: peer %s has a %s obstacle: %s', ([peer, kind, text, fault]) => {
  expect(obstaclesTo(peer, snapshot(fault))).toEqual([{ kind, text: expect.stringContaining(text) }]);
});

test.for([
  ['a', {}],
  ['a', { folder: copies('stopped', 'stopped') }],
  ['c', { database: copies('following', 'failed') }],
  ['b', { folder: { isPinned: true, copies: [] } }],
  ['a', { database: copies('following', 'absent'), sources: { peerNames: ['a', 'b'] } }],
  ['d', { cell: { survivesFailuresNow: 0 } }],
])('the system can spare peer %s with %j', ([peer, fault]) => {
  expect(obstaclesTo(peer, snapshot(fault))).toEqual([]);
});
