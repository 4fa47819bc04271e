import { expect, test } from 'vitest';
import { watchRestore } from './restoreWatch.ts';

const restore = { id: 'first', lineage: 'first', peer: 'b', aliveMs: 0 };
const database = { kind: 'database', primary: 'a', copies: ['a', 'b', 'c'], restore };
const folder = { kind: 'folder', primary: 'b', copies: ['a', 'b'], restore: { phase: 'fetching', aliveMs: 0 } };

/** The first peer decides, at `wallMs` after the last sign of life. Each condition has lasted that long. */
function watched(set, peers, wallMs, { isUsed = true, hasBackupFolder = true } = {}) {
  const hosts = [...peers].map((peer) => ({ peer, isLeaving: false, hasBackupFolder }));
  const situation = {
    self: hosts[0],
    hosts: new Map(hosts.map((host) => [host.peer, host])),
    wallMs,
    hasLasted: (_key, holds, wantedMs) => holds && wallMs >= wantedMs,
    newId: () => 'second',
  };

  return watchRestore(set, isUsed, situation)?.record.restore;
}

test('one peer takes over from a lost one, with the same id and a new lineage', () => {
  expect(watched(database, 'ac', 2_000)).toBeUndefined();
  expect(watched(database, 'ca', 8_000)).toBeUndefined();
  expect(watched(database, 'ac', 8_000)).toMatchObject({ id: 'first', lineage: 'second', peer: 'a', aliveMs: 8_000 });
});

test('a restore fails if no other peer has the backups, or its application has dropped the database', () => {
  expect(watched(database, 'ac', 8_000, { hasBackupFolder: false }).outcome.problem).toContain('peer b stopped');
  expect(watched(database, 'abc', 8_000, { isUsed: false }).outcome.problem).toContain('no longer has');
});

test('OPS-2: a restore goes on for any time while its peer works, and fails after a long break', () => {
  expect(watched(database, 'bac', 20_000)).toEqual({ ...restore, aliveMs: 20_000 });
  expect(watched(database, 'abc', 3_600_000)).toBeUndefined();

  for (const peers of ['bac', 'ac']) {
    expect(watched(database, peers, 61_000).outcome.problem).toContain('newer writes');
    expect(watched(folder, peers, 61_000)).toMatchObject({ phase: 'failed' });
  }
});

test('a break does not end the restore of a workflow, or one that an older peer has begun', () => {
  expect(watched({ ...database, restore: { ...restore, workflow: 'w' } }, 'b', 61_000).outcome).toBeUndefined();
  expect(watched({ ...database, restore: { lineage: 'first', peer: 'b' } }, 'b', 61_000)).toBeUndefined();
});
