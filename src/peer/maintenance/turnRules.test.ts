import { expect, test } from 'vitest';
import { withFailedTurn, withLastingReboot, withoutWaiting, withRequest } from './turnRecord.ts';
import { nextTurnStep } from './turnRules.ts';

const peers = [...'abc'].map((name) => ({ name, id: name, host: name, status: 'alive' }));
const server = { nodeVersion: '24.0.0', updates: 0, securityUpdates: [], keptBack: [] };
const request = { id: 'r', waiting: [{ name: 'a' }, { name: 'b' }] };
const node = { version: '24.1.0' };

function stepOf(record: object, own: object = {}) {
  const usual = {
    name: 'a',
    id: 'a',
    peers,
    job: { kind: 'none' },
    health: {},
    stalledMs: 0,
    timeoutMs: 1,
    nodeVersion: '24.0.0',
  };

  return nextTurnStep(record, { ...usual, preparation: { kind: 'ready', server }, ...own });
}

function failedWith(more: object = {}) {
  const turn = { id: 't', peer: 'a', peerId: 'a', phase: 'testing', ...more };

  return withFailedTurn({ turn }, turn, 'no runc');
}

test('a repeated turn searches again, so it sees a corrected package', () => {
  expect(stepOf(withRequest(failedWith(), request), { preparation: { kind: 'due' } })).toEqual({ kind: 'prepare' });
});

test('a Node that was taken back is skipped, unless the request names a Node', () => {
  const own = { preparation: { kind: 'ready', server: { ...server, newerNode: node }, node } };

  expect(stepOf(withRequest(failedWith({ node }), request), own)).toMatchObject({
    kind: 'report',
    leftover: 'Node 24.1.0 was taken back',
  });
  expect(stepOf(withRequest(failedWith({ node }), { ...request, node: {} }), own)).toMatchObject({
    kind: 'begin',
    node,
  });
});

test('a held package on one machine does not end the round for the others', () => {
  const step = stepOf({ request }, { preparation: { kind: 'ready', server: { ...server, keptBack: ['runc'] } } });
  const after = withoutWaiting({ request }, step.peer, step.leftover).request;

  expect(after).toMatchObject({
    waiting: [{ name: 'b' }],
    leftovers: [expect.stringMatching(/^a: apt keeps back runc/)],
  });
  expect(after.failure).toBeUndefined();
});

test('a turn fails if its Node is taken back while it recovers', () => {
  const turn = { peer: 'a', peerId: 'a', phase: 'recovering', node };

  expect(stepOf({ turn }, { health: { steadyMs: 1e6 } })).toMatchObject({ kind: 'fail' });
  expect(stepOf({ turn }, { health: { steadyMs: 1e6 }, nodeVersion: node.version })).toEqual({ kind: 'end' });
});

test('the turn of an expelled peer ends, also if a new peer has its name', () => {
  const turn = { peer: 'b', peerId: 'old', phase: 'rebooting' };
  const stepWith = (old: object) =>
    stepOf({ turn }, { peers: [...peers, { name: 'b', id: 'old', status: 'dead', ...old }], stalledMs: 1e9 });

  expect(stepWith({ isHidden: true }).kind).toBe('wait');
  expect(stepWith({ isExpelled: true }).kind).toBe('end');
});

test('a reboot that was held up keeps the turn, and waits for a window or a request', () => {
  const turn = { peer: 'a', peerId: 'a', phase: 'rebooting' };

  expect(stepOf({ turn }, { isDue: true, setback: 'no drain' })).toEqual({ kind: 'wait', obstacle: 'no drain' });
  expect(stepOf({ turn })).toEqual({ kind: 'wait', obstacle: expect.stringContaining('next window') });
  expect(stepOf({ turn }, { isDue: true })).toEqual({ kind: 'reboot' });
  expect(stepOf({ turn, request })).toEqual({ kind: 'reboot' });
});

test('a round tries one more reboot for a reason that has lasted, and keeps that reason known', () => {
  const own = { preparation: { kind: 'ready', server: { ...server, rebootReason: 'old Linux' } } };
  const record = withRequest({ lastingReboots: { a: 'old Linux' } }, request);

  expect(record.lastingReboots).toEqual({ a: 'old Linux' });
  expect(stepOf(record, own)).toMatchObject({ kind: 'begin' });
  expect(stepOf(withLastingReboot(record, 'a', 'old Linux'), own)).toMatchObject({ kind: 'report' });
});
