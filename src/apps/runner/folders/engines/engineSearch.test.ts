import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findEngines } from './engineSearch.ts';

test('volumes with many folders do not hide a database', async () => {
  const files = mkdtempSync(join(tmpdir(), 'selfman-engines-'));
  onTestFinished(() => rmSync(files, { recursive: true }));

  const crowd = Array.from({ length: 1_200 }, (_, i) => `media${i % 6}/${i}`);
  for (const path of [...crowd, 'pg/18/docker/PG_VERSION', 'pg/18/docker/global', 'other/global'])
    mkdirSync(join(files, path), { recursive: true });

  expect(await findEngines(files, true, [])).toEqual([{ engine: 'PostgreSQL', path: 'pg/18/docker' }]);
});
