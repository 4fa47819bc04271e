import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { ConsolePage, launchBrowser } from '../console/consolePage.ts';
import { outcomeOf } from '../fixtures/peers/processes.ts';
import { hashesIn, LonePeer } from './lonePeer.ts';

const folder = mkdtempSync(join(tmpdir(), 'selfman-repository-'));
const repository = join(folder, 'restic');
const key = join(folder, 'recovery.json');
let production: LonePeer;
let spare: LonePeer;
let keys: string[];

beforeAll(async () => {
  [production, spare] = await Promise.all([LonePeer.start(), LonePeer.start()]);
});

afterAll(async () => {
  await Promise.all([production, spare].map(({ processes }) => processes.stop()));
  rmSync(folder, { recursive: true });
});

const conditionsOf = async (peer: LonePeer) => (await peer.json('/conditions')).conditions.map(({ id }) => id);

test('one setting gives verified backups, and the system asks for the recovery file', async () => {
  for (const command of ['SET a plain EX 100000', 'HSET h f v', 'RPUSH l 1 2', 'ZADD z -inf m', 'XADD x 1-1 f v'])
    await production.selfman('redis', ...command.split(' '));
  await production.selfman('redis', 'SADD', 'members', ...Array.from({ length: 2_500 }, (_, i) => String(i)));
  await production.selfman('split', 'k');
  keys = await production.exported();

  await production.setPolicy({ backup: { repository }, goals: { cpu: '60%' } });
  await production.selfman('backups', 'now');
  expect(await conditionsOf(production)).toContain('recovery-file');

  writeFileSync(key, await production.selfman('backups', 'key'));
  await expect.poll(() => conditionsOf(production)).not.toContain('recovery-file');
  expect(await production.selfman('backups')).toMatch(/LAST VERIFIED.*\nstore +20\S+ +20\S+.*CAN BE RESTORED TO/s);
});

test('the console shows when each part was verified', async () => {
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const ui = await ConsolePage.open(browser, `http://${production.processes.peers[0]!.http}/`);

  await ui.visit('Backups');
  await ui.sees(/last verified/i);
  await ui.picture('backups');
  expect(ui.complaints).toEqual([]);
});

test('a system with data refuses a recovery', async () => {
  const refusal = await production.outcome(['backups', 'restore', key]);
  expect(refusal).toMatchObject({ code: 1, errors: expect.stringContaining('Nothing was restored: this system has') });

  await production.selfman('backup', join(folder, 'store.backup'));
  await production.processes.stop();
});

test('restic reads the keys without Selfman', async () => {
  const env = {
    ...process.env,
    RESTIC_REPOSITORY: repository,
    RESTIC_PASSWORD: JSON.parse(readFileSync(key, 'utf8')).password,
  };
  const { out } = await outcomeOf(
    'restic',
    ['dump', '--no-cache', '--no-lock', '--host', 'store', 'latest', 'keys-1.jsonl'],
    { env },
  );

  expect(out).toContain('{"key":"a","value":"plain"');
});

test('a rehearsal restores everything, and changes nothing in the repository (BACKUP-2)', async () => {
  const before = hashesIn(repository);
  await spare.selfman('backups', 'restore', key);

  expect(await spare.exported()).toEqual(keys);
  expect(await spare.selfman('policy', '--text')).toMatch(/^goals.cpu: "60%"/m);
  expect(await spare.json('/backups')).toBeNull();
  expect(hashesIn(repository)).toEqual(before);
  expect(await spare.outcome(['backups', 'restore', key])).toMatchObject({ code: 1 });
});

test('the policy in a file of another system turns no backups on (BACKUP-2)', async () => {
  const { code, errors } = await spare.outcome([
    'restore',
    join(folder, 'store.backup'),
    '--with-system',
    '--into-filled',
  ]);

  expect([code, errors]).toEqual([0, expect.stringMatching(/sections commented out, .*: backup\./)]);
  expect(await spare.json('/backups')).toBeNull();
});
