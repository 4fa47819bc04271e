import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { transformSync } from 'rolldown/utils';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { leaseKey } from '../../src/sdk/appSdk/core/index.ts';
import { ask, HostedApps } from '../fixtures/peers/hostedApps.ts';
import { pause } from '../fixtures/peers/processes.ts';

const folder = mkdtempSync(join(tmpdir(), 'selfman-store-restore-'));
let system: HostedApps;

async function call(path: string) {
  const text = await ask(await system.ingress('bank'), 'bank', path);
  return text === '' ? undefined : JSON.parse(text);
}

/** A time that is clearly after all calls so far, and before the next. */
async function now(): Promise<string> {
  await pause(50);
  const time = new Date().toISOString();
  await pause(50);
  return time;
}

async function undo(output: string): Promise<string> {
  return system.selfman(.../To undo this restore: selfman (.*)/.exec(output)![1]!.split(' '));
}

async function withCache<T>(app: string, work: (redis: Redis) => Promise<T>): Promise<T> {
  const redis = new Redis(await system.storeUrl(app));
  return work(redis).finally(() => redis.disconnect());
}

beforeAll(async () => {
  system = await HostedApps.start();
  writeFileSync(join(folder, 'policy.yaml'), `backup:\n  repository: ${join(folder, 'restic')}\n`);
  await system.selfman('policy', 'set', join(folder, 'policy.yaml'));

  const plan = 'services:\n  web:\n    command: node main.mjs\n    depends_on: [cache]\n  cache:\n    store: redis\n';
  const files = {
    'selfman.yaml': plan,
    'main.mjs': transformSync('bankApp.ts', readFileSync(join(import.meta.dirname, 'bankApp.ts'), 'utf8')).code,
  };
  await Promise.all([system.deploy('bank', files), system.deploy('other', files)]);

  // No time before the first backup can be restored.
  await system.selfman('backups', 'now');
});

afterAll(async () => {
  await system?.stop();
  rmSync(folder, { recursive: true });
});

test('a FLUSHDB in one application is undone, while another keeps its later writes', async () => {
  await call('/ann/pay/bob/30');
  const { cursor } = await call('/ann/follow');
  await withCache('bank', (redis) =>
    redis.multi().set('colour', 'green').rpush('list', 1, 2).select(3).hset('hash', 'f', 'v').exec(),
  );
  const before = await now();

  await withCache('bank', (redis) => redis.flushall().then(() => redis.set('later', 'x')));
  await withCache('other', (redis) => redis.set('later', 'y'));
  const output = await system.selfman('restore', '--store', 'bank.cache', '--at', before);

  const read = (redis: Redis) =>
    redis.pipeline().mget('colour', 'later').lrange('list', 0, -1).select(3).hget('hash', 'f').exec();
  expect((await withCache('bank', read))!.map(([, value]) => value)).toEqual([['green', null], ['1', '2'], 'OK', 'v']);
  expect(await withCache('other', (redis) => redis.get('later'))).toBe('y');
  await expect.poll(() => Promise.all([call('/ann'), call('/bob')]), { timeout: 30_000 }).toEqual([70, 130]);
  expect((await call(`/ann/follow/${cursor}`)).seen).toEqual(['missed']);

  await undo(output);
  expect(await withCache('bank', (redis) => redis.mget('colour', 'later'))).toEqual([null, 'x']);
});

test('one component returns to a time: a running handler is fenced, and no message is sent again (CALL-8)', async () => {
  await expect.poll(() => call('/cat'), { timeout: 30_000 }).toBe(100);
  await call('/cat/pay/dan/10');
  const before = await now();
  await call('/cat/pay/dan/20');
  const { cursor } = await call('/cat/follow');

  const restore = (...more: string[]) =>
    system.selfman('restore', '--store', 'bank.cache', '--component', 'account/cat', '--at', before, ...more);
  await restore('--as', 'account/copy');
  expect([await call('/copy'), await call('/cat')]).toEqual([90, 70]);

  const running = call('/cat/double');
  const output = await restore();
  expect(output).toContain('Warning: other components and keys keep what it has done since.');
  expect([await running, await call('/dan')]).toEqual([180, 130]);
  expect((await call(`/cat/follow/${cursor}`)).seen).toEqual(['missed']);

  await undo(output);
  expect(await call('/cat')).toBe(70);
});

test('an application does not start or run a command while its store is restored (OPS-10)', () =>
  withCache('other', async (redis) => {
    // The restore waits for the end of this lease.
    const lease = Buffer.from(leaseKey('outside'), 'latin1');
    const at = await now();
    await redis.set(lease, 'held');
    const restoring = system.selfman('restore', '--store', 'other.cache', '--at', at);

    await expect.poll(() => system.selfman('apps', 'other'), { timeout: 60_000 }).toContain('stopped');
    const starting = system.selfman('apps', 'start', 'other');
    await expect(system.selfman('run', 'other', '--', 'true')).rejects.toThrow(
      'the restore of other.cache is in progress',
    );
    expect(await system.selfman('status')).toMatch(/restore of other.cache .* saves the present state/);

    await redis.del(lease);
    expect(await restoring).toContain('other starts again');
    expect(await starting).toContain('Waiting for the restore of other.cache');
  }));

test.each([
  ['--store bank.cache --at 2020-01-01', 'The next backup is from 20'],
  ['--store bank.cache --at 2999-01-01', 'is in the future'],
  ['--store bank.cache --at 2027-02-30', 'Invalid option --at'],
  ['--store bank.web --at 1s', 'there is no store bank.web'],
  ['--store bank.cache --component account/nobody --at 1s', 'had no account "nobody"'],
  ['--store bank --at 1s', 'Invalid store'],
])('restore %s is refused', (words, message) =>
  expect(system.selfman('restore', ...words.split(' '))).rejects.toThrow(message),
);
