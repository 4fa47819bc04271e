import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { bytes, bytesKey, Peer } from '../index.ts';
import { valueEvents, watchStream } from './watchStream.ts';

const data = mkdtempSync(join(tmpdir(), 'selfman-watch-'));
let peer: Peer;

beforeAll(async () => {
  peer = await Peer.start({ name: 'a', data });
});

afterAll(async () => {
  await peer?.stop();
  rmSync(data, { recursive: true });
});

test('a watch without changes still gets new resume tokens', async () => {
  const store = peer.store.as(bytesKey, bytes);
  const prefix = Buffer.from('quiet:');
  const watch = await store.watch({ prefix });
  if (!watch.ok) throw new Error(watch.error.message);
  const events = watchStream(watch.value, 20).getReader();
  const next = async () => {
    const text = Buffer.from((await events.read()).value!).toString();
    return /^id: (\w+)\n(event: begun\n)?data: (.*)\n\n$/.exec(text)!;
  };
  const [, begun] = await next();
  await peer.store.put('busy', 1);
  let later = begun;
  while (later === begun) {
    const [, id, name, content] = await next();
    expect([name, content]).toEqual(['event: begun\n', '{}']);
    later = id;
  }
  expect(await store.put(Buffer.from('quiet:1'), Buffer.from('one'))).toMatchObject({ ok: true });
  const again = await store.watch({ prefix, resume: later! });
  if (!again.ok) throw new Error(again.error.message);
  for await (const change of again.value) {
    expect(change).toMatchObject({ ok: true, value: { kind: 'put' } });
    break;
  }
  await events.cancel();
});

test('a stream of values has comments while nothing changes', async () => {
  const watch = await peer.store.watch({ prefix: 'value:' });
  if (!watch.ok) throw new Error(watch.error.message);
  const events = valueEvents(watch.value, (value) => [value], 5).getReader();
  const next = async () => Buffer.from((await events.read()).value!).toString();
  expect([await next(), await next(), await next()]).toEqual(['retry: 1000\n\n', ':\n\n', ':\n\n']);
  await peer.store.put('value:1', 7);
  await expect.poll(next, { interval: 1 }).toBe('data: [7]\n\n');
  await events.cancel();
});
