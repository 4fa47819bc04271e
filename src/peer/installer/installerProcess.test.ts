import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { create } from 'tar';
import { expect, onTestFinished, test, vi } from 'vitest';
import { install } from './installerProcess.ts';

/** Lets npm use a registry on loopback. */
async function startRegistry(listener) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');

  vi.stubEnv('npm_config_registry', `http://127.0.0.1:${server.address().port}`);
  vi.stubEnv('npm_config_noproxy', '127.0.0.1');
  onTestFinished(() => {
    vi.unstubAllEnvs();
    server.close().closeAllConnections();
  });
  return server;
}

async function installWith(fields, signal = new AbortController().signal) {
  const cwd = mkdtempSync(join(tmpdir(), 'selfman-installer-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));

  mkdirSync(join(cwd, 'package/bin'), { recursive: true });
  writeFileSync(join(cwd, 'package/package.json'), JSON.stringify({ name: 'selfman', version: '9.0.0', ...fields }));
  writeFileSync(join(cwd, 'package/bin/selfman.js'), 'console.log("  upgrade FILE")');
  await create({ cwd, file: join(cwd, 'next.tgz'), gzip: true }, ['package']);

  const result = await install(readFileSync(join(cwd, 'next.tgz')), join(cwd, 'next'), { mayFetch: true, signal });
  expect(existsSync(join(cwd, 'next'))).toBe(result.ok);
  return result;
}

test('a package for a later Node is refused', async () => {
  expect((await installWith({ engines: { node: '>=100.1' } })).error).toContain('needs Node 100.1 or later');
  expect((await installWith({ engines: { node: '>=20.9' } })).ok).toBe(true);
});

test('an optional dependency that the running version has must be installed', async () => {
  await startRegistry((_, response) => response.writeHead(404).end());

  const { error } = await installWith({ optionalDependencies: { tar: '99.0.0', 'other-platform': '1.0.0' } });
  expect(error).toBe('npm could not install tar');
});

test('a cancellation ends npm too', async () => {
  const cancel = new AbortController();
  const registry = await startRegistry(() => undefined);
  const installing = installWith({ dependencies: { tar: '99.0.0' } }, cancel.signal);

  const [, response] = await once(registry, 'request');
  cancel.abort();

  await once(response, 'close');
  expect((await installing).error).toBe('the installation was interrupted');
});
