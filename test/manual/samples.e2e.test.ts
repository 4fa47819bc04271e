/** Keeps the output in the guides current. With SELFMAN_UPDATE_SAMPLES=1 it rewrites the samples that differ. */
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { hangMs } from '../fixtures/hangLimit.ts';
import { Processes } from '../fixtures/peers/processes.ts';
import { noHealthyTime } from '../fixtures/quickDeployment.ts';
import { Reader, server } from './reader.ts';
import { filesIn, isLong } from './samples.ts';

vi.setConfig({ testTimeout: 2 * hangMs, hookTimeout: hangMs });

let reader: Reader;

beforeAll(async () => {
  reader = new Reader(await Processes.start(3, ['--ingress', '127.0.0.1:0', '--host', 'demo']));

  for (const guide of ['apps.md', 'compose.md', 'containers.md', 'policy.md']) reader.write(filesIn(guide));
  appendFileSync(join(reader.folder, 'shop/selfman.yaml'), `\n${noHealthyTime}\n`);
  for (const app of ['shop', 'hello']) reader.write({ [`${app}/server.js`]: server });
});

afterAll(async () => {
  await reader.system.stop();
  reader.removeFiles();
});

test('checks of folders', async () => {
  for (const name of ['check', 'compose', 'image']) await reader.check(name);
});

test('a new system', async () => {
  await reader.run('selfman status --wait');
  for (const name of ['policy', 'hold', 'status', 'split']) await reader.checkEventually(name);

  reader.write({ 'people.csv': 'id,city\n7,Oslo\n' });
  await reader.check('import');
});

test('alerts', async () => {
  const receiver = createServer((_request, response) => response.end());
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void receiver.close());

  const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`;
  await reader.setPolicy({ alerts: { slack: url, heartbeat: url } });
  await reader.checkEventually('alerts');
});

test('backups', async () => {
  await reader.setPolicy({ backup: { repository: `${reader.folder}/backups` }, alerts: 'none' });
  await reader.run('selfman backups now && selfman backups key > recovery.json');
  await reader.checkEventually('backups');

  // The test restore of a database would take longer than all samples together.
  await reader.setPolicy({ backup: 'none' });
});

test('the first release', async () => {
  await reader.check('deploy');

  await reader.run('selfman status --wait');
  for (const name of ['apps', 'isolation', 'logs', 'database']) await reader.checkEventually(name);
});

test('later releases', async () => {
  reader.write({ 'shop/server.js': server.replace('Welcome', 'Hello') });
  await reader.check('redeploy');
  await reader.check('rollback');

  reader.write({ 'shop/server.js': "throw new Error('STRIPE_KEY is not set');" });
  await reader.check('failure', 1);
  await reader.checkEventually('why');
  await reader.check('scale');
});

test('no sample is left out', () => {
  expect([...reader.unchecked.keys()].filter((name) => !isLong(name))).toEqual([]);
});
