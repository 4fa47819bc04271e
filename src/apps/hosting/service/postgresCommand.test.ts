import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { settingsInCommand } from './postgresCommand.ts';

test('all spellings of a setting mean the same, and the last value counts', async () => {
  const name = fc.constantFrom('work_mem', 'TimeZone', 'pg_stat_statements.track');
  const spelling = fc.constantFrom(
    (key, value) => ['-c', `${key}=${value}`],
    (key, value) => [`-c${key}=${value}`],
    (key, value) => [`--${key.replaceAll('_', '-')}=${value}`],
  );

  const property = fc.property(fc.array(fc.tuple(name, fc.string(), spelling)), (rows) => {
    const words = rows.flatMap(([key, value, spell]) => spell(key, value));
    const expected = Object.fromEntries(rows.map(([key, value]) => [key.toLowerCase(), value]));

    for (const program of [[], ['postgres']]) expect(settingsInCommand([...program, ...words]).value).toEqual(expected);
  });
  await fc.assert(property, { seed: 1 });
});

test.each([
  ['-N 500 -p5432 --ssl=off', { value: { max_connections: '500' } }],
  ['-p 5433', { error: 'its command sets port' }],
  ['--WAL-level=Logical', { error: 'its command sets wal_level' }],
  ['psql -c a=b', { error: 'it has a command of its own' }],
  ['-c', { ok: false }],
  ['-c a=b\nfsync=off', { ok: false }],
])('%j', (line, result) => {
  expect(settingsInCommand(line.split(' '))).toMatchObject(result);
});
