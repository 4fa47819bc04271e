/** The long samples of the guides. See test/manual. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { hangMs } from '../fixtures/hangLimit.ts';
import { Processes } from '../fixtures/peers/processes.ts';
import { Reader, server } from './reader.ts';
import { filesIn, isLong } from './samples.ts';

vi.setConfig({ testTimeout: 2 * hangMs, hookTimeout: hangMs });

const options = ['--ingress', '127.0.0.1:0', '--host', 'demo'];
const web = { command: 'node server.js', domains: ['shop.example.org'] };

let reader: Reader;

beforeAll(async () => {
  reader = new Reader(await Processes.start(3, options));

  const shop = { web: { ...web, depends_on: ['db'] }, db: { store: 'postgres' } };
  reader.write({ 'shop/selfman.yaml': JSON.stringify({ services: shop }) });
  reader.write({ 'blog/selfman.yaml': JSON.stringify({ services: { web: { ...web, path: '/blog' } } }) });
  reader.write(filesIn('folders.md'));
  for (const app of ['shop', 'blog', 'notes']) reader.write({ [`${app}/server.js`]: server });

  await reader.run('selfman status --wait && selfman deploy ./shop && selfman deploy ./notes');
});

afterAll(async () => {
  await reader.system.stop();
  reader.removeFiles();
});

async function replaceSystem(words: readonly string[]): Promise<void> {
  await reader.system.stop();
  reader.system = await Processes.start(1, words);
  reader.data = undefined;
}

test('a folder with a backup', async () => {
  await reader.setPolicy({ backup: { repository: `${reader.folder}/backups` } });
  await reader.run('selfman backups now && selfman backups key > recovery.json');

  await reader.checkEventually('long/folder');
});

test('domains', async () => {
  await reader.check('long/domains');
  await reader.check('long/staging', 1);
  await reader.check('long/transfer');
});

test('the disk', () => reader.checkEventually('long/disk'));

test('a database', async () => {
  await reader.run('selfman apps promote shop.db a && selfman status --wait');
  await reader.check('long/promote');

  // The backups must reach back to its time.
  await reader.checkEventually('long/restore');
  await reader.run('selfman backups now');
  await reader.setPolicy({ backup: 'none' });
});

test('videos', async () => {
  await reader.run('ffmpeg -v error -f lavfi -i testsrc=duration=4:size=320x180 -pix_fmt yuv420p talk.mp4');
  await reader.check('long/video');
  await reader.checkEventually('long/streams');
  await reader.run('selfman tv stop test');
});

test('peers that go', async () => {
  await reader.run('selfman status --wait');
  await reader.check('long/drain');
  await reader.run('selfman drain b --undo && selfman status --wait');

  reader.data = reader.system.folder;
  await reader.check('long/leave');
});

test('a rehearsal on a new system, and its folder', async () => {
  await replaceSystem(options);
  await reader.check('long/rehearsal');

  const [peer] = reader.system.peers;
  await peer.stop();
  symlinkSync(peer.data, join(reader.folder, 'a'));
  await reader.check('long/doctor');
});

test('a user', async () => {
  await replaceSystem(['--secure']);
  await reader.check('long/user');
});

test('no sample is left out', () => {
  expect([...reader.unchecked.keys()].filter(isLong)).toEqual([]);
});
