import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const here = { optional: true, version: '1.0.0', os: [process.platform], cpu: [process.arch] };
const locked = {
  'node_modules/tool': { version: '1.0.0' },
  'node_modules/native': here,
  'node_modules/foreign': { ...here, os: ['other'] },
};

test.each([
  ['all packages', { tool: '1.0.0', native: '1.0.0' }, false],
  ['another version', { tool: '0.9.0', native: '1.0.0' }, true],
  ['no dev dependency', { native: '1.0.0' }, true],
  ['no native package', { tool: '1.0.0' }, true],
])('after a manual installation of %s, npm start installs only if something differs', (_what, versions, installs) => {
  const root = mkdtempSync(join(tmpdir(), 'selfman-prepare-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const installed = Object.entries(versions).map(([name, version]) => [`node_modules/${name}`, { version }] as const);
  const files = {
    'scripts/prepare.mjs': readFileSync(new URL('../../scripts/prepare.mjs', import.meta.url), 'utf8'),
    'package.json': '{}',
    'package-lock.json': JSON.stringify({ packages: { '': {}, ...locked } }),
    'node_modules/.package-lock.json': JSON.stringify({ packages: Object.fromEntries(installed) }),
    'bin/checkNode.js': '',
    'scripts/bundle.mjs': '',
    'scripts/client-package.mjs': '',
    'scripts/strip-examples.mjs': '',
    'examples/overlay/main.mts': '',
    'src/main.ts': '',
    ...Object.fromEntries(installed.map(([path]) => [`${path}/package.json`, '{}'])),
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  // Without npm and the compiler the script ends at its first step.
  const options = { cwd: root, env: { PATH: root }, encoding: 'utf8' } as const;
  const { stdout } = spawnSync(process.execPath, ['scripts/prepare.mjs'], options);
  expect(stdout).toMatch(installs ? /^Installing/ : /^Building/);
});
