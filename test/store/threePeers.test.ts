import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { Peer } from '../../src/peer/process/index.ts';
import { hangMs } from '../fixtures/hangLimit.ts';

const folder = mkdtempSync(join(tmpdir(), 'selfman-three-'));
const peers: Peer[] = [];
const get = (path: string) => fetch(`http://${peers[0]!.http}${path}`);

beforeAll(async () => {
  for (const name of ['a', 'b', 'c']) {
    const contacts = peers.map(({ address }) => address);
    peers.push(await Peer.start({ name, data: join(folder, name), http: '127.0.0.1:0', join: contacts }));
  }
});

afterAll(async () => {
  await Promise.all(peers.map((peer) => peer.stop()));
  rmSync(folder, { recursive: true });
});

test('three real peers have direct paths, over which one answers for another', async () => {
  const paths = async () => (await (await get('/network')).json()).pairs.map(({ path }) => path);
  await expect.poll(paths).toEqual(Array(6).fill('direct'));

  await expect.poll(async () => (await get('/status?at=c')).json()).toMatchObject({ self: { name: 'c' } });
  expect((await get('/status?at=d')).status).toBe(404);
});

test('they keep an acknowledged write, and take new ones, after the leader has stopped', async () => {
  for (const peer of peers) await expect.poll(async () => (await peer.status()).cells[0]?.survivesFailuresNow).toBe(1);

  // A change of members leaves the cell without a known leader for a moment.
  const findLeader = async () => {
    const { cells } = await peers[0]!.status();
    return peers.find(({ name }) => name === cells[0]!.leader);
  };
  const leader = await vi.waitUntil(findLeader, { timeout: hangMs });
  const [writer, reader] = peers.filter((peer) => peer !== leader);
  expect(await leader.store.put('before', 1)).toMatchObject({ ok: true });

  await leader.stop();

  await expect.poll(() => writer!.store.put('after', 2)).toMatchObject({ ok: true });
  expect(await reader!.store.get('before')).toMatchObject({ value: { value: 1 } });
  expect(await reader!.store.get('after')).toMatchObject({ value: { value: 2 } });
});
