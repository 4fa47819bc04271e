import { hash } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { localImage } from './localParts.ts';

const hexOf = (text) => hash('sha256', text);
const blobOf = (text) => ({ digest: `sha256:${hexOf(text)}`, size: text.length });

function storeImage(images, ...layers) {
  const manifest = JSON.stringify({ config: blobOf('config'), layers: layers.map(blobOf) });
  const folder = join(images, hexOf(manifest));
  mkdirSync(folder);
  for (const text of [manifest, 'config', ...layers]) writeFileSync(join(folder, hexOf(text)), text);

  return { digest: blobOf(manifest).digest, name: 'shop.web', folder };
}

test('the first test restore of an image leaves out the layers of verified images, but checks their files', async () => {
  const images = mkdtempSync(join(tmpdir(), 'selfman-images-'));
  onTestFinished(() => rmSync(images, { recursive: true }));
  const verified = storeImage(images, 'base');
  storeImage(images, 'base', 'unverified');
  const image = storeImage(images, 'base', 'unverified', 'new');

  const { names, check } = localImage(image).firstTrial((data) => data === verified.digest);
  expect(new Set(names)).toEqual(new Set([image.digest.slice('sha256:'.length), hexOf('unverified'), hexOf('new')]));

  const restored = join(images, 'restored');
  await expect(check(restored)).rejects.toThrow('ENOENT');
  for (const name of names) cpSync(join(image.folder, name), join(restored, name));
  await check(restored);

  writeFileSync(join(image.folder, hexOf('base')), 'bass');
  await expect(check(restored)).rejects.toThrow('is damaged');
});
