import { expect, test } from 'vitest';
import { ancestorsAfter, baseDelayMsOf, finishRestore, restoresCopy } from './restoreRules.ts';

const begun = { id: 'new', lineage: 'new', peer: 'b' };
const closed = { ...begun, isClosing: true, closedMs: 7 };

/** Peer `b` has restored the backup, `a` is the primary and `c` the archiver. Each condition has lasted for `ms`. */
function next(restore, { primary = {}, archiver = {} }, ms = 0) {
  const states = { a: { role: 'primary', ...primary }, b: { restored: { lineage: 'new', problem: '' } }, c: archiver };
  const hosts = new Map(Object.entries(states).map(([peer, x]) => [peer, { peer, databases: { x } }]));
  const database = { kind: 'database', id: 'x', lineage: 'old', term: 1, primary: 'a', archiver: 'c', restore };
  const hasLasted = (_key, holds, wantedMs) => holds && ms >= wantedMs;

  return finishRestore(database, { self: hosts.get('b'), hosts, hasLasted })?.record;
}

test('PG-19: the switch waits until the primary has closed, and the backups have its last commit', () => {
  expect(next(begun, {})).toMatchObject({ lineage: 'old', restore: { isClosing: true } });
  expect(next({ ...begun, isClosing: true }, {})).toBeUndefined();
  expect(next({ ...begun, isClosing: true }, { primary: { closedMs: 7 } }).restore).toEqual(closed);

  expect(next(closed, { archiver: { caughtUp: { closedMs: 3, isSaved: true } } })).toBeUndefined();
  expect(next(closed, { archiver: { caughtUp: { closedMs: 7, isSaved: true } } })).toMatchObject({
    lineage: 'new',
    restore: { undoMs: 7 },
  });
});

test.each([
  ['the backups fail', closed, { archiver: { caughtUp: { closedMs: 7, isSaved: false } } }, 0],
  ['the backups take too long', closed, {}, 30_000],
  ['the primary is down', begun, { primary: { role: 'failed' } }, 5_000],
  ['an older peer has begun it', { lineage: 'new', peer: 'b' }, {}, 0],
])('a restore ends without a time to undo it if %s', (_, restore, states, ms) => {
  expect(next(restore, states, ms)).toMatchObject({ lineage: 'new', restore: { undoMs: undefined } });
});

test.each([
  [false, 'its own backup', 'x', { sparesOthers: true }],
  [false, 'that of an ancestor', 'lost', { sparesOthers: true }],
  [true, 'that of another database with its name', 'other', { sparesOthers: true }],
  [false, 'a takeover', 'other', {}],
  [true, 'a rehearsal', 'lost', { isRehearsal: true }],
  [true, 'another name', 'other', { source: { name: 'blog.db', owners: ['other'], ancestors: [] } }],
])('the result is a copy: %s for %s', (isCopy, _, owner, restore) => {
  expect(restoresCopy({ name: 'shop.db', id: 'x', ancestors: ['lost'], restore }, owner)).toBe(isCopy);
});

test('the original of a copy is no ancestor, because a later restore would enable its subscriptions', () => {
  const after = (restore) => ancestorsAfter({ id: 'x', ancestors: ['lost'] }, 'other', restore);

  expect(after({ disabled: { subscriptions: 0 } })).toEqual(['lost']);
  expect(after({})).toEqual(['other', 'lost']);
  expect(after({ disabled: { subscriptions: 1 }, isRehearsal: true })).toEqual(['other', 'lost']);
});

test.each([
  [5_000, 5_001],
  [0, 1],
  [-1, 0],
  [3_600_000, 0],
])('PG-19: with a clock %i ms behind the time of an undo, a base backup waits %i ms', (behindMs, delayMs) => {
  expect(baseDelayMsOf({ restore: { undoMs: behindMs } }, 0)).toBe(delayMs);
});
