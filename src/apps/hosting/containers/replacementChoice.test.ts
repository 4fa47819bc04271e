import { expect, test } from 'vitest';
import type { StoredService } from '../service/index.ts';
import { withReplacements } from './replacement.ts';
import { chooseStore, renamedStoreProblem, type StoreSituation } from './replacementChoice.ts';

const mounts = [{ kind: 'volume', name: 'data' }];
const plain = { name: 'db', kind: 'program', uses: [], container: { mounts } } as unknown as StoredService;
const postgres: StoredService = { ...plain, replacement: { engine: 'postgres', version: 15, password: '$PASSWORD' } };
const redis: StoredService = { ...plain, replacement: { engine: 'redis', password: '' } };
const fresh: StoreSituation = {
  live: [],
  earlier: [],
  folders: [],
  databases: new Map(),
  imageDatabases: [],
  convertedDatabases: [],
  majors: [15],
  mayLeaveData: false,
};
const databases = new Map([['db', 15]]);
const replaced = (service: StoredService) => withReplacements([service], [service]);

test.each<[string, StoredService, Partial<StoreSituation>, boolean | 'refused']>([
  ['a new database', postgres, {}, true],
  ['another version on the peers', postgres, { majors: [14, 16] }, false],
  ['an existing folder', postgres, { folders: ['db'] }, false],
  ['the volume of a renamed service', postgres, { folders: ['old'], earlier: [{ ...plain, name: 'old' }] }, false],
  ['the database of a removed application', postgres, { databases, majors: [] }, true],
  ['a database of another version', postgres, { databases: new Map([['db', 14]]) }, 'refused'],
  ['a database whose service is no candidate now', plain, { databases }, 'refused'],
  ['the same with --leave-data', plain, { databases, mayLeaveData: true }, false],
  ['the deployment after that', postgres, { databases, live: [plain], folders: ['db'] }, false],
  [
    'a removed application after a conversion',
    plain,
    { databases, folders: ['db'], convertedDatabases: ['db'] },
    'refused',
  ],
  ['keys whose service is no candidate now', plain, { live: replaced(redis) }, 'refused'],
])('%s', (_, service, situation, expected) => {
  const choice = chooseStore(service, { ...fresh, ...situation });
  expect(choice.ok ? choice.value.isReplaced : 'refused').toBe(expected);
});

test('a renamed Redis does not begin empty', () => {
  const situation = { ...fresh, live: replaced(redis) };
  expect(renamedStoreProblem(replaced({ ...redis, name: 'cache' }), situation)).toContain('leave the keys of db');
  expect(renamedStoreProblem(replaced(redis), situation)).toBeUndefined();
});

test('all containers use the store, and their runners get its password', () => {
  const [store, web] = withReplacements([postgres, { ...plain, name: 'web' }], [postgres]);
  expect(store).not.toHaveProperty('container');
  expect(web).toMatchObject({ uses: ['db'], references: ['PASSWORD'] });
});
