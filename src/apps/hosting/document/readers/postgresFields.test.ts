import { expect, test } from 'vitest';
import { parseAppFile } from '../appFile.ts';
import { planSchema } from '../planSchema.ts';

const parse = (fields: string) => parseAppFile(`services:\n  db: { ${fields} }`);

test('a database has a version, extensions and settings', () => {
  const { value } = parse(
    'store: postgres, version: 18, extensions: [pgvector, citext], settings: { work_mem: 8MB, jit: off }',
  );

  const postgres = { version: 18, extensions: ['vector', 'citext'], settings: { work_mem: '8MB', jit: 'off' } };
  expect(planSchema.parse(value).services).toMatchObject([{ postgres }]);
});

test.each([
  ['store: redis, version: 18', 'Only store: postgres'],
  ['store: postgres, version: 15.4', 'major version'],
  ['store: postgres, version: 12', 'from 13 on'],
  ['store: postgres, extensions: [postgres_fdw]', 'could reach the machine'],
  ['store: postgres, extensions: [vektor]', 'not supported'],
  ['store: postgres, settings: { fsync: off }', 'fsync cannot be set'],
  ['store: postgres, settings: { constructor: 1 }', 'constructor cannot be set'],
  ['store: postgres, settings: { workmem: 8MB }', 'Did you mean work_mem'],
  ['store: postgres, settings: { work_mem: 8 }', 'a size from 1MB'],
  ['store: postgres, settings: { lock_timeout: 25h }', 'up to 24h'],
  ['store: postgres, settings: { jit: on, jit: off }', 'twice'],
])('%s is refused', (fields, text) => {
  expect(JSON.stringify(parse(fields).error)).toContain(text);
});

test.each([
  { extensions: ['file_fdw'] },
  { settings: { archive_command: 'true' } },
  { settings: { work_mem: '8MB\nfsync = off' } },
])('a peer refuses a plan with %j', (postgres) => {
  const { value } = parse('store: postgres');

  expect(planSchema.safeParse({ ...value, services: [{ ...value.services[0], postgres }] }).success).toBe(false);
});
