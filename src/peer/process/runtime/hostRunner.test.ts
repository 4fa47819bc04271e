import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Assignment, releasesKept } from '../../../apps/hosting/index.ts';
import { noPaths } from '../../../foundation/network/protocol/index.ts';
import { dialSecured, newAuthority, newKey, PeerCredential, writeKeys } from '../../../foundation/security/index.ts';
import { SecretSeal } from '../core/secretSeal.ts';
import type * as Built from './hostRunner.ts';

/** It starts a program of the built package. */
const { HostRunner } = (await import(
  join(import.meta.dirname, '../../../../dist/peer/process/runtime/hostRunner.js')
)) as typeof Built;

let data: string;
let runner: Built.HostRunner;
let storeUrl: string | undefined;

beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), 'selfman-host-'));
  const settings = { folder: join(data, 'apps'), ingress: [], relayHost: '127.0.0.1', keys: '' };
  runner = new HostRunner({ settings, seal: new SecretSeal(undefined), storeUrl: () => storeUrl });
});

afterEach(async () => {
  follow([]);
  await expect.poll(() => runner.report.instances).toEqual([]);
  runner.stop();
  rmSync(data, { recursive: true, force: true, maxRetries: 5 });
});

const releaseOf = (number: number): string => createHash('sha256').update(String(number)).digest('hex');
const archiveOf = (number: number): string => join(data, 'apps/releases', `${releaseOf(number)}.tgz`);

/** Puts a release with a folder on this machine. */
function fetched(number: number): void {
  mkdirSync(join(data, 'apps/releases', releaseOf(number)), { recursive: true });
  writeFileSync(archiveOf(number), String(number));
  utimesSync(archiveOf(number), number, number);
}

function worker(command: string): Assignment {
  return {
    app: 'shop',
    id: 'work.1',
    service: 'work',
    release: 1,
    files: releaseOf(1),
    kind: 'program',
    command,
    folder: '',
    fallback: '',
    path: '',
    check: '',
    environment: {},
    secrets: {},
    uses: [],
    memoryBytes: 2 ** 28,
    stopMs: 5_000,
    isolation: 'any',
    isOnce: true,
  };
}

function follow(assignments: readonly Assignment[]): void {
  runner.follow({ assignments, routes: [] });
}

/** Without the times of its lines. */
const log = (id = 'work.1', app = 'shop'): string | undefined =>
  runner.logs
    .read(app, id)
    ?.toString()
    .replaceAll(/^\S+Z /gm, '');

test('a release stays until the last instance of it has ended', async () => {
  fetched(1);
  follow([worker('trap "sleep 1; exit" TERM; echo begun; while :; do sleep 0.1; done')]);
  await expect.poll(() => log()).toBe('begun\n');
  for (let newer = 2; newer <= releasesKept + 1; newer++) fetched(newer);
  follow([]);
  await expect.poll(() => runner.report.instances[0]?.state).toBe('stopping');
  follow([]);
  expect(existsSync(archiveOf(1))).toBe(true);
  await expect.poll(() => runner.report.instances).toEqual([]);
  follow([]);
  expect([existsSync(archiveOf(1)), existsSync(archiveOf(2))]).toEqual([false, true]);
});

test('the log of an instance leads to no other file', async () => {
  writeFileSync(join(data, 'deploy-key'), 'secret');
  fetched(1);
  follow([worker(`mkdir $HOME/x; ln -s ${data}/deploy-key $HOME/x/log; echo linked; exec sleep 60`)]);
  await expect.poll(() => log()).toBe('linked\n');
  expect([log('work.1/home/x'), log('1/home/x', 'shop.work'), log('../..')]).toEqual([undefined, undefined, undefined]);
});

test('a peer that was removed sends no more requests to the applications here', async () => {
  const authority = newAuthority(Date.now());
  writeKeys(data, { authority, key: newKey() });
  const settings = { folder: join(data, 'secured'), ingress: [], relayHost: '127.0.0.1', keys: data };
  const secured = new HostRunner({ settings, seal: new SecretSeal(undefined), storeUrl: () => '' });
  const removed = new PeerCredential({ authority, key: newKey() }, []);
  const reach = async (): Promise<string> => {
    const [host = '', port] = secured.report.relay.split(':');
    const tcp = connect(Number(port), host);
    const response = await new Promise<string>((resolve) => {
      tcp.on('error', (error) => resolve(error.message)).on('close', () => resolve('closed'));
      dialSecured(tcp, removed, () => resolve('reached'), resolve);
    });
    tcp.destroy();
    return response;
  };
  secured.sockets.follow({ kind: 'paths', paths: noPaths, olderPeers: ['b'] });
  secured.follow({ assignments: [], routes: [] });
  await expect.poll(() => secured.report.relay).toMatch(/:[1-9]/);
  expect(await reach()).toBe('reached');
  secured.secure({ admission: { present: [], expelled: [], isClosed: true } });
  await expect.poll(reach).not.toBe('reached');
  secured.sockets.follow({ kind: 'paths', paths: noPaths, olderPeers: [] });
  await expect.poll(() => secured.report.relay).toBe('127.0.0.1:0');
  removed.close();
  secured.stop();
});

test('an instance whose secret cannot be opened does not start, and says why', () => {
  fetched(1);
  const sealed = new SecretSeal({ keys: { authority: newAuthority(Date.now()), key: '' } }).seal('value');
  follow([{ ...worker('sleep 100'), secrets: { TOKEN: sealed } }]);
  expect(runner.report.instances).toMatchObject([
    { id: 'work.1', problem: expect.stringContaining('sealed by another system') },
  ]);
});

test('an instance with a store starts only when its password is known', async () => {
  fetched(1);
  const user = { ...worker('echo $REDIS_URL; exec sleep 60'), uses: [{ service: 'queue', isStore: true }] };
  follow([user, { ...worker('echo begun; exec sleep 60'), id: 'work.2' }]);
  await expect.poll(() => log('work.2')).toBe('begun\n');

  storeUrl = 'redis://shop.queue:secret@127.0.0.1:1';
  runner.followAgain();
  // On a root peer the port is that of a relay.
  await expect.poll(() => log()).toMatch(/^redis:\/\/shop\.queue:secret@127\.0\.0\.1:\d+\n/);
});
