import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { newApp } from '../../../apps/hosting/index.ts';
import { bytesOfText, textOfBytes } from '../../../foundation/base/index.ts';
import { type BackupRecord, PieceReader, PieceWriter, type SystemRecord } from '../../../management/backup/index.ts';
import { writeBackup } from '../../../management/backup/writer/index.ts';
import type { DecisionReport, PolicyReport } from '../../../management/httpApi/index.ts';
import { Peer } from '../index.ts';

let data: string;
const running: Peer[] = [];

beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), 'selfman-restore-'));
});

afterEach(async () => {
  await Promise.all(running.splice(0).map((peer) => peer.stop()));
  rmSync(data, { recursive: true });
});

/** Starts a system of one peer, and waits for the cell of its own records. */
async function start(name: string): Promise<Peer> {
  const peer = await Peer.start({ name, data: join(data, name), http: '127.0.0.1:0', new: true });
  running.push(peer);
  await expect.poll(async () => (await peer.status()).reservedCell?.leader).toBe(name);
  return peer;
}

async function ask({ http }: Peer, method: 'GET' | 'PUT', path: string, body?: BodyInit): Promise<[number, string]> {
  const response = await fetch(`http://${http}${path}`, body === undefined ? { method } : { method, body });
  return [response.status, await response.text()];
}

function restored(peer: Peer, records: readonly SystemRecord[], query = ''): Promise<[number, string]> {
  return ask(peer, 'PUT', `/records${query}`, Buffer.from(new PieceWriter().write({ kind: 'records', records })));
}

function recordOf(name: string, value: unknown): SystemRecord {
  return { name, value: bytesOfText(JSON.stringify(value)), expiresAtMs: undefined };
}

function decision(number: number, by: string): SystemRecord {
  const action = { kind: 'copies', replicas: 3 };
  const content = { number, atMs: 1, loop: 'copies', axis: 'configure', by, action, evidence: {}, state: 'done' };
  return recordOf(`decision/${String(number).padStart(12, '0')}`, content);
}

/** The first line of a backup, and the system's own records in it. */
async function savedRecords(peer: Peer): Promise<{ head: string; records: readonly SystemRecord[] }> {
  const chunks: Uint8Array[] = [];
  const write = async (bytes: Uint8Array): Promise<void> => void chunks.push(bytes);
  const entry = {
    status: () => peer.status(),
    fetch: (other, path, request) => fetch(`http://${other.http}${path}`, request),
    onWait: () => undefined,
  };
  await writeBackup(entry, { write }, () => undefined);
  const reader = new PieceReader();
  for (const chunk of chunks.slice(1)) reader.add(chunk);
  const pieces: BackupRecord[] = [];
  for (let next = reader.next(); next.ok && next.value !== undefined; next = reader.next()) pieces.push(next.value);
  expect(pieces.at(-1)).toMatchObject({ kind: 'end', keys: 0 });
  const records = pieces.flatMap((piece) => (piece.kind === 'records' ? piece.records : []));
  return { head: textOfBytes(chunks[0]!), records };
}

test('what people decided and what the system did moves to another system with a backup', async () => {
  const old = await start('old');
  expect((await savedRecords(old)).records).toEqual([]);
  await ask(old, 'PUT', '/policy', 'scrub: never\n');
  const later = [recordOf('users/ada', { role: 'admin' }), recordOf('decisions', 2)];
  expect(await restored(old, [decision(1, 'old'), decision(2, 'old'), ...later])).toEqual([200, expect.anything()]);
  const { head, records } = await savedRecords(old);
  expect(head).toBe('selfman backup 5\n');
  const names = ['decision/000000000001', 'decision/000000000002', 'decisions', 'policy', 'users/ada'];
  expect(records.map(({ name }) => name)).toEqual(names);

  const fresh = await start('fresh');
  await ask(fresh, 'PUT', '/policy', 'scrub: 5 h\n');
  await restored(fresh, [decision(1, 'fresh'), recordOf('decisions', 1)]);
  expect(await restored(fresh, records, '?check')).toEqual([200, 'The records can be restored.\n']);
  const policy = async () => JSON.parse((await ask(fresh, 'GET', '/policy'))[1]) as PolicyReport;
  expect(await policy()).toMatchObject({ version: 1 });
  expect(await restored(fresh, records)).toEqual([200, 'The records are restored.\n']);
  const { version, settings } = await policy();
  expect([version, settings.find(({ name }) => name === 'scrub')?.value]).toEqual([2, 'never']);
  const decisions = JSON.parse((await ask(fresh, 'GET', '/decisions'))[1]) as DecisionReport[];
  expect(decisions.map(({ number, by }) => [number, by])).toEqual([
    [2, 'old'],
    [1, 'fresh'],
  ]);
});

test('applications move with a backup, and stay stopped until an operator starts them', async () => {
  const old = await start('old');
  const app = { ...newApp('shop'), live: 1, releases: [{ number: 1, files: 'f'.repeat(64) }] };
  const packed = {
    name: `files/${'f'.repeat(64)}/000000`,
    value: Uint8Array.of(0x1f, 0x8b, 255),
    expiresAtMs: undefined,
  };
  expect(await restored(old, [recordOf('app/shop', app), packed])).toEqual([200, 'The records are restored.\n']);
  const { records } = await savedRecords(old);
  expect(records).toContainEqual(packed);
  const saved = records.find(({ name }) => name === 'app/shop')!;
  expect(JSON.parse(textOfBytes(saved.value))).toMatchObject({ isStopped: true, live: 1 });
});

test('a restored application keeps the stops of an operator and of an incomplete store, and no others', async () => {
  const old = await start('old');
  const stops = [{ owner: 'operator', by: 'user ann' }, { owner: 'store shop.cache' }, { owner: 'c0ffee00' }];
  await restored(old, [recordOf('app/shop', { ...newApp('shop'), isStopped: true, stops })]);

  const saved = (await savedRecords(old)).records.find(({ name }) => name === 'app/shop')!;
  expect(JSON.parse(textOfBytes(saved.value)).stops).toEqual(stops.slice(0, 2));
});

test('a record that no backup has, or with an invalid value, is refused with all others', async () => {
  const peer = await start('a');
  const good = recordOf('holds', ['merge']);
  for (const [record, reason] of [
    [recordOf('duty', {}), 'No backup has a record with the name duty.'],
    [recordOf('hosting/key', ''), 'No backup has a record with the name hosting/key.'],
    [recordOf('load/000000001/a', ''), 'No backup has a record with the name load/000000001/a.'],
    [recordOf('holds', { merge: true }), 'The record holds is invalid in this version.'],
    [recordOf('decision/000000000001', {}), 'The record decision/000000000001 is invalid in this version.'],
    [{ ...good, value: bytesOfText('{') }, 'The record holds is invalid in this version.'],
    [recordOf('policy', { text: 'gaols: {}' }), 'The policy in the backup is invalid in this version:\nline 1'],
  ] as const) {
    expect(await restored(peer, [good, record])).toEqual([400, expect.stringContaining(reason)]);
  }
  expect(await ask(peer, 'PUT', '/records', 'hello')).toEqual([400, expect.stringContaining('not a piece')]);
  expect(JSON.parse((await ask(peer, 'GET', '/loops'))[1])).toMatchObject({ held: [] });
});
