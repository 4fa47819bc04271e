import { expect, test } from 'vitest';
import { troubleOf } from './trouble.ts';

const releases = [1, 2].map((number) => ({ number, wasLive: true }));
const reason = 'web.7 on peer a does not start: exit code 1';

function shop(rollout: object, more = {}) {
  const lists = { releases, services: [{ name: 'web' }], runs: [], instances: [] };

  return { name: 'shop', release: 2, rollout: { to: 3, reason, ...rollout }, ...lists, ...more };
}

test('a release that works, or that is being rolled out, has no trouble', () => {
  const instances = [{ id: 'web.1', release: 2, state: 'failing' }];

  expect(troubleOf(shop({ to: 2, phase: 'live' }))).toBeUndefined();
  expect(troubleOf(shop({ phase: 'replacing' }, { instances }))).toBeUndefined();
});

test('a release that was taken back with its data needs no undo', () => {
  expect(troubleOf(shop({ phase: 'back', notes: ['The data is back.'] }))).toEqual({
    title: 'v3 was taken back',
    lines: [`${reason}.`, 'The data is back.'],
    logPart: 'web.7',
  });
});

test('a service that keeps the failed image has both ways back', () => {
  const trouble = troubleOf(shop({ phase: 'back', choice: { point: 'p4' } }, { ahead: { web: 3 } }));

  expect(trouble).toMatchObject({ rollbackTo: 2, restoreTo: { point: 'p4' } });
});

test.each([
  ['its preparation ended: exit code 1', [{ id: 'prepare@v3', state: 'failed' }], 'prepare@v3'],
  ['no peer can run the container of web', [{ id: 'prepare@v3', state: 'done' }], 'web'],
  ['it fails 9 of 10 requests', [], undefined],
])('the log for "%s" is found', (text, runs, part) => {
  expect(troubleOf(shop({ phase: 'back', reason: text }, { runs })).logPart).toBe(part);
});

test('a live release that fails goes back to the one before it', () => {
  const instances = [{ id: 'web.1', peer: 'a', release: 2, state: 'failing', problem: 'exit code 5' }];

  expect(troubleOf(shop({ to: 2, phase: 'live' }, { instances }))).toMatchObject({
    logPart: 'web.1',
    rollbackTo: 1,
    restoreTo: { release: 1 },
  });
});

test.each([
  ['a rollback offers its own data, and no older release', {}, [{ number: 3 }], [undefined, { release: 2 }]],
  ['a return to it as the newest goes back to the one before it', {}, [], [1, { release: 1 }]],
  ['a restore within it goes back to the one before it', { isDataOnly: true }, [{ number: 3 }], [1, { release: 1 }]],
])('a release that fails after %s', (_name, kind, later, expected) => {
  const instances = [{ id: 'web.1', peer: 'a', release: 2, state: 'failing', problem: 'exit code 5' }];
  const lists = { instances, releases: [...releases, ...later] };

  const { rollbackTo, restoreTo } = troubleOf(shop({ to: 2, phase: 'live', rolledBackBy: 'ann', ...kind }, lists));

  expect([rollbackTo, restoreTo]).toEqual(expected);
});

test('a release is not blamed while another instance of the service works', () => {
  const instances = ['failing', 'ready'].map((state) => ({ service: 'web', release: 2, state }));

  expect(troubleOf(shop({ to: 2, phase: 'live' }, { instances }))).toBeUndefined();
});
