import { expect, test } from 'vitest';
import { leftAlone, promoted } from './promotion.ts';

const database = { kind: 'database', id: 'x', major: 17, primary: 'a', sync: 'b', copies: ['a', 'b'], lineage: 'one' };
const hostOf = (role: string, majors: number[]) => ({ majors, databases: { x: { role, lineage: 'one' } } });

function promoteB(hosts: object) {
  return promoted(database, { peer: 'b', mayLose: false }, new Map(Object.entries(hosts)));
}

test('CHECK-1: a peer whose PostgreSQL has failed its test takes over only from a primary that is lost', () => {
  const a = hostOf('primary', [17]);

  expect(promoteB({ a, b: hostOf('standby', [17]) }).value).toMatchObject({ preferred: 'b' });
  expect(promoteB({ a, b: hostOf('standby', []) }).error).toContain('selfman machine check b');
  expect(promoteB({ b: hostOf('standby', []) }).value).toMatchObject({ primary: 'b' });
});

test('PG-21: an operator lets only a primary whose writes wait go on alone', () => {
  const stalled = { ...database, isStalled: true };
  const hostsWith = (standbys) => new Map([['a', { databases: { x: { role: 'primary', standbys } } }]]);

  expect(leftAlone(stalled, 'a', hostsWith([])).value).toMatchObject({ isAlone: true, sync: '', lastWhole: 'b' });
  expect(leftAlone(stalled, 'b', hostsWith([])).error).toContain('which is a');
  for (const hosts of [hostsWith(['b']), new Map()])
    expect(leftAlone(stalled, 'a', hosts).error).toContain('wait for no standby');
});
