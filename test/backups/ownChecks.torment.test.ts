import { randomBytes } from 'node:crypto';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { hashesIn, LonePeer } from './lonePeer.ts';
import { hideRepository } from './missingRepository.ts';

let peer: LonePeer;
let repository: string;

vi.setConfig({ testTimeout: 900_000 });

beforeAll(async () => {
  peer = await LonePeer.start();
  repository = join(peer.processes.folder, 'restic');

  await peer.selfman('redis', 'SET', 'large', randomBytes(50_000).toString('hex'));
  await peer.setPolicy({ backup: { repository, keep: 1 } });
  await peer.selfman('backups', 'key');
});

afterAll(() => peer.processes.stop());

const conditions = async () => (await peer.json('/conditions')).conditions.map(({ id }) => id);

test('a verified backup replaces the old ones', async () => {
  for (let i = 0; i < 2; i++) await peer.selfman('backups', 'now');

  await eventually(async () => {
    const kinds = (await peer.json('/backups/snapshots')).snapshots.map(({ kind }) => kind);
    expect(kinds.filter((kind) => kind !== 'changes').sort()).toEqual(['store', 'system']);
  }, 120_000);
});

test('a repository that vanishes is reported, and is not created anew', async () => {
  const bringBack = hideRepository(repository);
  expect(await peer.outcome(['backups', 'now'])).toMatchObject({
    code: 1,
    errors: expect.stringContaining('there is no repository'),
  });
  expect(await conditions()).toContain('repository-backup/store');

  bringBack();
  await peer.selfman('backups', 'now');
  await eventually(async () => expect(await conditions()).not.toContain('repository-backup/store'));
});

test('the test restore finds a changed bit in data that an earlier backup has stored, and a new path helps', async () => {
  const [pack] = Object.keys(hashesIn(repository)).sort((a, b) => statSync(b).size - statSync(a).size);
  const bytes = readFileSync(pack!);
  bytes[bytes.length >> 1]! ^= 1;
  writeFileSync(pack!, bytes);

  expect(await peer.outcome(['backups', 'now'])).toMatchObject({ code: 1 });
  expect(await conditions()).toContain('backup-check/store');

  await peer.setPolicy({ backup: { repository: `${repository}2` } });
  await peer.selfman('backups', 'now');
  await eventually(async () => expect(await conditions()).not.toContain('backup-check/store'));
});
