import { expect, test } from 'vitest';
import { nodeArchive, officialMirror, pinnedChecksums } from './nodeRelease.ts';

const hash = 'a'.repeat(64);

test.each([
  ['x86_64', 'x64'],
  ['aarch64', 'arm64'],
])('the pinned release has an archive for %s', (architecture, name) => {
  const url = expect.stringMatching(`^https://nodejs.org/dist/(v[\\d.]+)/node-\\1-linux-${name}.tar.gz$`);

  expect(nodeArchive({ mirror: officialMirror, checksums: pinnedChecksums }, architecture)).toMatchObject({
    value: { url },
  });
});

test('the checksums of another release select its version, and the archive for glibc', () => {
  const checksums = `${'b'.repeat(64)}  node-v26.1.0-linux-x64-musl.tar.gz\n${hash}  node-v26.1.0-linux-x64.tar.gz\n`;

  expect(nodeArchive({ mirror: 'https://example.org/node/', checksums }, 'x86_64')).toEqual({
    ok: true,
    value: { version: '26.1.0', sha256: hash, url: 'https://example.org/node/v26.1.0/node-v26.1.0-linux-x64.tar.gz' },
  });
});

test.each([
  ['riscv64', pinnedChecksums, 'amd64 or arm64'],
  ['aarch64', `${hash}  node-v26.1.0-linux-x64.tar.gz`, 'no line for linux-arm64'],
  ['x86_64', `${hash}  node-v20.9.0-linux-x64.tar.gz`, 'Use 26.0.0 or later'],
])('%s is refused without a fitting archive', (architecture, checksums, reason) => {
  expect(nodeArchive({ mirror: officialMirror, checksums }, architecture)).toEqual({
    ok: false,
    error: expect.stringContaining(reason),
  });
});
