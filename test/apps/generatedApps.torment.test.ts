import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ask, HostedApps } from '../fixtures/peers/hostedApps.ts';

const limitMs = 600_000;
const folder = mkdtempSync(join(tmpdir(), 'selfman-generated-'));
let apps: HostedApps;

beforeAll(async () => {
  apps = await HostedApps.start();
});

afterAll(async () => {
  await apps?.stop();
  rmSync(folder, { recursive: true });
});

/** Project generators of frameworks, and a text on the first page of what they make. */
const generators = [
  ['nest', '@nestjs/cli new nest --skip-install --skip-git --package-manager npm', 'Hello World!'],
  ['express', 'express-generator --no-view express', 'Welcome to Express'],
  ['fastify', 'fastify-cli generate fastify && cd fastify && npx --yes pnpm@10 install --lockfile-only', '"root":true'],
  ['pages', 'create-vite pages --template react-ts --no-interactive', '<title>pages</title>'],
] as const;

test.each(generators)(
  'what the generator of %s makes is deployed by one command',
  async (name, command, expected) => {
    await promisify(execFile)('sh', ['-c', `npx --yes ${command} < /dev/null`], { cwd: folder, timeout: limitMs });
    expect(await apps.selfman('deploy', join(folder, name))).toContain('v1 is live');
    expect(await ask(await apps.ingress(name), name)).toContain(expected);
  },
  limitMs,
);
