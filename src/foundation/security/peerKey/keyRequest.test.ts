import { once } from 'node:events';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { answerKeyRequest, keyIn, requestKey } from './keyRequest.ts';
import { newPeerKey } from './peerKey.ts';
import { peerKeyFileName, readPeerKey, writePeerKey } from './peerKeyFile.ts';

const root = mkdtempSync(join(tmpdir(), 'selfman-peer-key-'));
afterAll(() => rmSync(root, { recursive: true }));

const key = newPeerKey();
const [member, stranger, empty] = ['member', 'stranger', 'empty'].map((name) => join(root, name));
writePeerKey(member, { key, hosts: [] });
writePeerKey(stranger, { key: newPeerKey(), hosts: [] });

async function replyOf(answer) {
  const server = createServer((socket) => socket.once('data', () => answer(socket)));
  await once(server.listen(0, '127.0.0.1'), 'listening');

  return requestKey(connect(server.address().port, '127.0.0.1')).finally(() => server.close());
}

const decided = (verdict, folders) =>
  replyOf((socket) => answerKeyRequest(socket, { systemId: '1', verdict, key, folders }));

test('a reply that grants the key has it', async () => {
  expect(keyIn(await decided('granted', []), empty)).toEqual({ ok: true, value: key });
});

test.for(['refused', 'postponed'])('KEY-3: a reply that is %s does not have it', async (verdict) => {
  const reply = await decided(verdict, [empty, stranger]);

  expect(JSON.stringify(reply)).not.toContain(key);
  expect(keyIn(reply, empty).error).toContain(verdict === 'refused' ? 'copy peer-key.json' : 'Waiting');
});

test('a process that can read a named folder, or its own, finds the key there', async () => {
  expect(keyIn(await decided('refused', [stranger, member]), empty).value).toBe(key);
  expect(keyIn(await decided('refused', []), member).value).toBe(key);
  expect(statSync(join(member, peerKeyFileName)).mode & 0o777).toBe(0o600);
});

test('no other line gives a key', async () => {
  const fields = fc.dictionary(fc.constantFrom('systemId', 'verdict', 'key', 'keyHash', 'folders'), fc.jsonValue());
  const property = fc.property(fc.oneof(fc.string(), fc.json(), fields.map(JSON.stringify)), async (line) => {
    const reply = await replyOf((socket) => socket.end(`${line}\n`));
    return reply === undefined || !keyIn(reply, member).ok;
  });

  await fc.assert(property, { seed: 1 });
});

test.for(['', 'null', '{"key":"short","hosts":[]}', `{"key":"${key}"}`])('a damaged file is reported', (text) => {
  const folder = mkdtempSync(join(root, 'damaged-'));
  writeFileSync(join(folder, peerKeyFileName), text);

  expect(readPeerKey(folder).error).toContain('is damaged');
});
