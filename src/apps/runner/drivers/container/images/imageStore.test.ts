import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { digestOf, ImageStore } from './imageStore.ts';

const config = {
  architecture: 'amd64',
  os: 'linux',
  config: { Cmd: null, ExposedPorts: { '80/tcp': {}, '53/udp': {} } },
};
const digestOfText = (text) => digestOf(Buffer.from(text));

function newStore() {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-images-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true, maxRetries: 10 }));
  return new ImageStore(folder);
}

async function add(store, ...layers) {
  for (const text of layers) await store.receiveBlob(digestOfText(text), Readable.from([text]));
  return store.assemble(
    Buffer.from(JSON.stringify(config)),
    layers.map((text) => ({ digest: digestOfText(text) })),
  );
}

test('a blob with another hash is not stored (CONT-10)', async () => {
  const store = newStore();

  await expect(store.receiveBlob(digestOfText('whole'), Readable.from(['who']))).rejects.toThrow('is damaged');
  expect(existsSync(store.pathOfBlob(digestOfText('whole')))).toBe(false);
  expect(() => store.pathOfBlob('sha256:../../keys')).toThrow('invalid digest');
});

test('a layer is removed with its last image', async () => {
  const store = newStore();
  const kept = await add(store, 'base', 'new');
  await add(store, 'base', 'old');

  // A second pull writes some blobs again.
  rmSync(store.pathOfBlob(digestOfText('new')));
  writeFileSync(store.pathOfBlob(digestOfText('new')), 'new');

  const left = () => {
    store.retain((digest) => digest === kept);
    return ['base', 'new', 'old'].filter((text) => existsSync(store.pathOfBlob(digestOfText(text))));
  };
  await expect.poll(left).toEqual(['base', 'new']);
  expect(await store.describe(kept)).toMatchObject({ bytes: 7, ports: [80] });
});

test('a layer that is pulled again is stored once', async () => {
  const store = newStore();
  const path = store.pathOfBlob(digestOfText('base'));
  await add(store, 'base', 'old');
  rmSync(path);
  await add(store, 'base', 'new');

  expect(statSync(path).nlink).toBe(3);
});

test('the images with a damaged layer are dropped, so that they are fetched again', async () => {
  const store = newStore();
  const damaged = await add(store, 'base');
  const whole = await add(store, 'top');
  await add(store, 'base', 'top');
  writeFileSync(store.pathOfBlob(digestOfText('base')), 'bass');

  await store.dropDamage(damaged);
  expect(store.digests).toEqual([whole]);
});
