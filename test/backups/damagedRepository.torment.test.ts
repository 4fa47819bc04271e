import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { ask, program } from '../fixtures/peers/hostedApps.ts';
import { run } from '../fixtures/peers/processes.ts';
import { sized } from '../fixtures/size.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { hashesIn, LonePeer } from './lonePeer.ts';

/* BACKUP-4: a recovery is right, or it refuses and changes nothing. */

const folder = mkdtempSync(join(tmpdir(), 'selfman-damage-'));
const repository = join(folder, 'restic');
const key = join(folder, 'recovery.json');
const restore = ['backups', 'restore', key];
let keys: string[];
let target: LonePeer;

async function request(peer: LonePeer, path: string, body?: string): Promise<string> {
  const [{ ingresses }] = await peer.json('/apps');
  return ask(ingresses[0].address, 'notes', path, body === undefined ? 'GET' : 'POST', body);
}

vi.setConfig({ testTimeout: 900_000 });

beforeAll(async () => {
  const production = await LonePeer.start();
  try {
    const video = join(folder, 'talk.mp4');
    await run('ffmpeg', [...'-v error -f lavfi -i testsrc=size=320x180 -t 2 -pix_fmt yuv420p'.split(' '), video]);
    await production.selfman('tv', 'publish', video);
    await production.selfman('deploy', join(import.meta.dirname, '../fixtures/testBed/notes'));
    await request(production, '/notes', 'kept');
    await production.selfman('redis', 'SET', 'large', 'x'.repeat(100_000));
    keys = await production.exported();

    await production.setPolicy({ backup: { repository } });
    writeFileSync(key, await production.selfman('backups', 'key'));
    await eventually(async () => {
      expect((await production.json('/backups')).parts.filter(({ check }) => check && !check.problem)).toHaveLength(5);
    }, 300_000);
  } finally {
    await production.processes.stop();
  }

  target = await LonePeer.start();
}, 600_000);

afterAll(async () => {
  await target.processes.stop();
  rmSync(folder, { recursive: true });
});

async function expectUnchanged(): Promise<void> {
  expect([await target.exported(), await target.json('/apps'), await target.json('/tv')]).toEqual([[], [], []]);
}

/** Checks all data, and replaces the target by a new system. */
async function expectRestored(): Promise<void> {
  await target.selfman('apps', 'start', 'notes');
  for (const path of ['/notes', '/lines'])
    await eventually(async () => expect(await request(target, path)).toContain('["kept"]'));
  expect(await target.exported()).toEqual(keys);
  expect(await target.json('/tv')).toMatchObject([{ name: 'talk', copies: ['a'] }]);

  await target.processes.stop();
  target = await LonePeer.start();
}

const damages: Record<string, (path: string) => void> = {
  removed: (path) => rmSync(path),
  truncated: (path) => truncateSync(path, statSync(path).size >> 1),
  altered(path) {
    const bytes = readFileSync(path);
    bytes[bytes.length >> 1]! ^= 1;
    writeFileSync(path, bytes);
  },
};

function copyOfRepository(): string {
  const copy = mkdtempSync(join(folder, 'copy-'));
  cpSync(repository, copy, { recursive: true });
  return copy;
}

/** The largest file of each kind, and the smallest pack. */
function fileOf(kind: string, copy: string): string {
  const paths = Object.keys(hashesIn(copy)).filter((path) =>
    relative(copy, path).startsWith(kind === 'small pack' ? 'data' : kind),
  );
  return paths.sort((a, b) => statSync(a).size - statSync(b).size).at(kind === 'small pack' ? 0 : -1)!;
}

const kinds = ['config', 'keys', 'snapshots', 'index', 'data', 'small pack'];

const cases = sized({
  small: [
    ['snapshots', 'truncated'],
    ['index', 'removed'],
    ['data', 'altered'],
  ],
  large: kinds.flatMap((kind) => Object.keys(damages).map((damage) => [kind, damage])),
});

test.each(cases)('%s is %s', async (kind, damage) => {
  const copy = copyOfRepository();
  damages[damage]!(fileOf(kind, copy));

  const { code, errors } = await target.outcome([...restore, '--from', copy]);
  if (code === 0) return expectRestored();

  console.log(errors.trim().split('\n').at(-1));
  expect(errors).toContain('Nothing was restored');
  await expectUnchanged();
});

test('a wrong key is refused', async () => {
  const wrong = join(folder, 'wrong.json');
  writeFileSync(wrong, JSON.stringify({ ...JSON.parse(readFileSync(key, 'utf8')), password: '0'.repeat(64) }));

  expect((await target.outcome(['backups', 'restore', wrong])).errors).toContain('the key does not open');
  await expectUnchanged();
});

test('a machine without restic names the package', async () => {
  const programs = mkdtempSync(join(folder, 'bin-'));
  cpSync('/usr/bin/nice', join(programs, 'nice'));

  const lacking = await LonePeer.start({ PATH: programs });
  onTestFinished(() => lacking.processes.stop());

  expect((await lacking.outcome(restore)).errors).toContain('apt install restic');
});

test('a full disk is refused', async () => {
  const small = join(target.processes.peers[0]!.data, 'repository/scratch');
  mkdirSync(small, { recursive: true });
  await run('mount', ['-t', 'tmpfs', '-o', 'size=64k', 'tmpfs', small]);
  onTestFinished(async () => void (await run('umount', [small])));

  expect((await target.outcome(restore)).errors).toMatch(/Nothing was restored.*no room/);
  await expectUnchanged();
});

test('the command and the peer are killed at each step, the recovery goes on, and the same command follows it', async () => {
  const before = hashesIn(repository);

  for (const step of ['Checking the database', 'Restored 1 key', 'Restoring notes.db', 'notes.db is restored']) {
    const child = spawn(process.execPath, [program, ...restore], { env: target.environment });
    let said = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => (said += chunk).includes(step) && child.kill('SIGKILL'));
    expect(await once(child, 'exit'), said).toEqual([null, 'SIGKILL']);

    await target.processes.peers[0]!.kill();
    await target.processes.peers[0]!.start();
  }

  await eventually(async () => {
    // The earlier cases have left failed ones.
    const others = (await target.json('/operations')).filter(({ state }) => state !== 'failed');
    expect(others).toMatchObject([{ kind: 'recovery', state: 'done' }]);
  }, 300_000);

  expect(await target.selfman(...restore)).toContain('Everything else is restored');
  await expectRestored();
  expect(hashesIn(repository)).toEqual(before);
});

test('without the backup of a database, --allow-missing restores the rest and leaves its application stopped', async () => {
  const copy = copyOfRepository();
  for (;;) {
    const { snapshots } = JSON.parse(await target.selfman('backups', '--key', key, '--from', copy, '--json'));
    const snapshot = snapshots.find(({ kind }) => kind === 'database');
    if (snapshot === undefined) break;
    rmSync(join(copy, 'snapshots', snapshot.id));
  }

  const { code, errors } = await target.outcome([...restore, '--from', copy, '--take-over', '--allow-missing']);
  expect([code, errors]).toEqual([1, expect.stringContaining('restored except the database notes.db')]);
  expect(await target.exported()).toEqual(keys);
  expect(await target.json('/apps')).toMatchObject([{ isStopped: true }]);
});
