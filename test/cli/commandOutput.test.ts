import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hangMs } from '../fixtures/hangLimit.ts';

const root = join(import.meta.dirname, '../..');
const folder = mkdtempSync(join(tmpdir(), 'selfman-output-'));
/** A server that is no peer. It refuses every request. */
const stranger = createServer((request, response) => request.resume().on('end', () => response.writeHead(400).end()));
let address: string;

beforeAll(async () => {
  await once(stranger.listen(0, '127.0.0.1'), 'listening');
  address = `127.0.0.1:${(stranger.address() as AddressInfo).port}`;
});

afterAll(() => {
  stranger.close();
  rmSync(folder, { recursive: true });
});

function launch(...words: string[]) {
  const child = spawn(process.execPath, [join(root, 'dist/cli/main.js'), ...words], { cwd: folder });
  let text = '';
  child.stdout.on('data', (chunk) => (text += String(chunk)));
  child.stderr.resume();
  return { child, output: once(child, 'close').then(() => text) };
}

test('deploy announces the build, and names .env by its path from the current folder', async () => {
  const files = { 'package.json': '{"scripts": {"build": "true"}}', 'server.js': '', '.env': 'A=1' };
  mkdirSync(join(folder, 'chat'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, 'chat', name), text);
  expect((await launch('deploy', './chat', '--http', address).output).split('\n')).toEqual([
    expect.stringMatching(/^chat: .*, 2 files, \d+ B$/),
    '.env stays here. To pass on its values: selfman secrets set chat --file chat/.env',
    'installing the packages, and building',
    '',
  ]);
});

test('status prints no tables for a peer that has no system yet', async () => {
  const ports = ['--listen', '--redis', '--http'].flatMap((option) => [option, '127.0.0.1:0']);
  const peer = launch('start', '--name', 'a', '--data', 'a', '--join', address, ...ports);
  try {
    await once(peer.child.stdout, 'data');
    const status = () => launch('status', '--data', 'a').output;
    await expect.poll(status, { timeout: hangMs }).toMatch(/^no system yet, as peer a sees it(?![\s\S]*CELL)/);
  } finally {
    peer.child.kill('SIGKILL');
    await peer.output;
  }
});

test('the seed that the manual shrinks fails', async () => {
  const trial = join(root, 'examples/register/brokenTrial.mjs');
  expect(await launch('trial', trial, '--seed', '23').output).toMatch(/seed 23: 1 violation\n[\s\S]*\n1 seed, /);
});
