import { randomBytes } from 'node:crypto';
import { linkSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { storedKinds } from '../../../management/httpApi/index.ts';
import { DiskSurvey } from './diskSurvey.ts';

const mebibyte = 2 ** 20;
const [own, shared, image] = ['a', 'b', 'c'].map((digit) => digit.repeat(64));
const releaseOf = (files: string, digest?: string) => ({ files, services: [{ container: { image: { digest } } }] });
const owners = {
  apps: [
    { name: 'shop', releases: [releaseOf(own, `sha256:${image}`), releaseOf(shared)] },
    { name: 'blog', releases: [releaseOf(shared)] },
  ],
  data: [
    { app: 'shop', service: 'db', kind: 'database' },
    { app: 'gone', service: 'web', kind: 'folder' },
  ],
};

test('each file counts once, for its kind and its application', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman disk-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  const files = {
    'state/data.mdb': 'store',
    'stores/shop.db.1/own/file': 'databases shop',
    'stores/.removed-scratch-of-blog.db.4/own/file': 'databases blog',
    'stores/gone.web.2/own/file': 'folders gone',
    'stores/replaced/17.shop.web.3/files/file': 'replaced shop',
    [`apps/releases/${own}.tgz`]: 'releases shop',
    [`apps/releases/${shared}/file`]: 'releases',
    [`apps/images/complete/${image}/blob`]: 'images shop',
    'apps/images/builds/blog/storage/file': 'caches blog',
    'apps/npm-7/file': 'caches',
    'apps/run/blog.web.1/log': 'logs blog',
    'apps/video/media/talk/file': 'video',
    'repository/scratch/file': 'temporary',
    'core dump': 'other',
    'seats/2/state/data.mdb': undefined,
  };
  for (const path of [...Object.keys(files), 'apps/images/blobs/file'])
    mkdirSync(dirname(join(folder, path)), { recursive: true });
  for (const path of Object.keys(files)) writeFileSync(join(folder, path), randomBytes(mebibyte));
  linkSync(join(folder, `apps/images/complete/${image}/blob`), join(folder, 'apps/images/blobs/file'));

  const { uses } = await new DiskSurvey('a', folder, async () => owners).report();
  const found = uses.flatMap(({ kind, app = '', bytes }) =>
    Array(Math.round(bytes / mebibyte)).fill(`${kind} ${app}`.trim()),
  );
  expect(found.sort()).toEqual(Object.values(files).filter(Boolean).sort());
});

test('the manual has the bound of each kind', () => {
  const page = readFileSync(join(import.meta.dirname, '../../../../docs/reference/disk.md'), 'utf8');

  expect(storedKinds.filter((kind) => !page.includes(`\n| \`${kind}\` |`))).toEqual([]);
});
