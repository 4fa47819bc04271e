import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { chosenAppIn, type FormatFlags } from './chosenApp.ts';

let folder: string;
beforeEach(() => {
  folder = join(mkdtempSync(join(tmpdir(), 'selfman-project-')), 'shop');
});
afterEach(() => rmSync(dirname(folder), { recursive: true }));

function write(files: Readonly<Record<string, string>>): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
}

const read = (flags: FormatFlags = {}, hasSite = false) =>
  chosenAppIn(folder, flags, { shell: {}, setupOf: async () => ({ secrets: [], hasSite }) });

const credentials = {
  'recovery.json': '{ "format": "selfman recovery 1" }',
  'ops/policy.yaml': 'backup:\n  repository: https://KEY:SECRET@s3.example.org/bucket',
  'a/identity.json': '{ "incarnation": "1" }',
  'a/deploy-key.txt': 'secret',
};

test.for([
  { 'index.html': '' },
  { 'server.js': '' },
  { Dockerfile: 'FROM a' },
  { 'compose.yaml': 'services: { web: { image: a, volumes: [".:/app:ro"] } }' },
])('the credentials of a system are not packed beside %j (SITE-1)', async (own) => {
  write({ ...own, ...credentials });

  const { files, notes } = await read();

  expect(files.filter((path) => path !== 'ops')).toEqual(Object.keys(own));
  expect(notes).toContain('recovery.json is left out: it is a recovery file. Keep it outside your project');
});

test('a mounted recovery file is refused', async () => {
  write({ ...credentials, 'compose.yaml': 'services: { web: { image: a, volumes: ["./recovery.json:/r:ro"] } }' });

  await expect(read()).rejects.toThrow('recovery.json is a recovery file, which a release never contains');
});

test.for([
  ['compose.yaml', 'add --compose'],
  ['Dockerfile', 'add --dockerfile'],
  ['forms/contact.php', 'add a Dockerfile or a Procfile'],
  ['app.py', 'add a Dockerfile or a Procfile'],
])('pages beside %s become a site only on request (SITE-2)', async ([rival, advice]) => {
  write({ 'index.html': '', [rival!]: '' });

  const refusal = await read().catch(({ message }) => message);
  expect(refusal).toContain(advice);
  expect((await read({}, true)).source).toBe('index.html (static)');

  write({ 'selfman.yaml': /services: .*/.exec(refusal)![0] });
  expect((await read()).notes).toContain(`web does not serve what is meant for a server: ${rival}`);
});
