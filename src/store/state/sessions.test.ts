import { expect, test } from 'vitest';
import { bytesOfText, levelFor } from '../../foundation/base/index.ts';
import { forgotten } from './commands/cachedResults.ts';
import { sessionIdleMsMin, sessionResultBytesMax, sessionResultsMax, sessionsKept } from './limits.ts';
import { Sessions } from './sessions.ts';

const result = bytesOfText('a result');

test('if there are too many sessions, the one that was idle longest is removed, if it was idle long enough', () => {
  const sessions = new Sessions();
  for (let i = 0; i < sessionsKept; i++) sessions.open(`s${i}`, i, 2);
  expect(sessions.open('one too many', sessionsKept, 2)).toBeUndefined();
  sessions.touch(sessions.get('s0')!, 5000);
  expect(sessions.open('later', 1 + sessionIdleMsMin, 2)).toBeDefined();
  expect(sessions.get('s0')).toBeDefined();
  expect(sessions.get('s1')).toBeUndefined();
});

test('an acknowledgement drops all results below it, however far it jumps', () => {
  const sessions = new Sessions();
  const session = sessions.open('s', 0, 2)!;
  for (const sequence of [3, 1, 7, 2]) sessions.keep(session, sequence, result);
  sessions.acknowledge(session, 3);
  expect([...session.results.keys()]).toEqual([3, 7]);
  sessions.acknowledge(session, 2 ** 50);
  expect(session.results.size).toBe(0);
  expect(session.resultBytes).toBe(0);
  sessions.acknowledge(session, 5);
  expect(session.floor).toBe(2 ** 50);
});

test('too many results drop the oldest ones and raise the floor', () => {
  const sessions = new Sessions();
  const many = sessions.open('many', 0, 2)!;
  for (let sequence = 0; sequence <= sessionResultsMax; sequence++) sessions.keep(many, sequence, result);
  expect(many.results.size).toBeLessThanOrEqual(sessionResultsMax / 2 + 1);
  expect(many.floor).toBe(Math.min(...many.results.keys()));
});

test('with too large results only the fact of execution is kept for older operations, and waiting ones can still be executed', () => {
  const sessions = new Sessions();
  const session = sessions.open('large', 0, 2)!;
  sessions.keep(session, 0, result);
  sessions.keep(session, 1, new Uint8Array(100));
  sessions.keep(session, 3, new Uint8Array(sessionResultBytesMax + 1));
  expect([...session.results.keys()]).toEqual([0, 1, 3]);
  expect(session.results.get(0)).toEqual(result);
  expect(session.results.get(1)).toEqual(forgotten);
  expect(session.floor).toBe(0);
  sessions.keep(session, 2, result);
  sessions.keep(session, 4, result);
  expect(session.results.get(3)).toEqual(forgotten);
  expect(session.results.get(4)).toEqual(result);
  expect(session.resultBytes).toBeLessThan(100);
});

test('a session is restored from its row unchanged', () => {
  const sessions = new Sessions();
  const session = sessions.open('s', 7, 2)!;
  sessions.keep(session, 9, result);
  sessions.acknowledge(session, 4);
  const rows: { key: string; value: Uint8Array | undefined }[] = [];
  sessions.freeze('p', rows);
  const restored = new Sessions();
  expect(rows.map(({ key }) => key)).toEqual(['ps']);
  expect(restored.restore('s', rows[0]!.value!)).toBe(true);
  expect(restored.get('s')).toEqual(session);
  expect(restored.restore('t', bytesOfText('no row'))).toBe(false);
});

test('from feature level 3 on thousands of starts within an hour all get a session, and idle ones are removed', () => {
  const sessions = new Sessions();
  for (let i = 0; i < 3 * sessionsKept; i++) expect(sessions.open(`s${i}`, i, levelFor.manySessions)).toBeDefined();
  expect(sessions.get('s0')).toBeDefined();
  sessions.open('later', 2 * sessionIdleMsMin, levelFor.manySessions);
  expect([...sessions.rows('')]).toHaveLength(sessionsKept);
});
