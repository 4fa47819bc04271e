import { gzipSync } from 'node:zlib';
import { Header } from 'tar';
import { expect, test } from 'vitest';
import { Random } from '../../foundation/base/index.ts';
import { inspectPackage } from './packageFile.ts';

function packed(manifest, entry = 'bin/selfman.js') {
  const blocks = Object.entries({ 'package.json': JSON.stringify(manifest), [entry]: '1' }).flatMap(([path, text]) => {
    const header = new Header({ path: `package/${path}`, size: text.length, type: 'File', mode: 0o644 });
    header.encode();
    return [header.block, Buffer.from(text.padEnd(512, '\0'))];
  });

  return gzipSync(Buffer.concat([...blocks, Buffer.alloc(1024)]));
}

const manifest = { name: 'selfman', version: '1.2.3-rc.1' };

test('a package has its version', async () => {
  expect((await inspectPackage(packed(manifest))).value.version).toBe('1.2.3-rc.1');
});

test.for([
  ['not a package of Selfman', packed({ ...manifest, name: 'other' })],
  ['not a package of Selfman', packed(manifest, 'index.js')],
  ['not a package of Selfman', packed(null)],
  ['no valid version', packed({ ...manifest, version: '1.0.0\u001b[2J' })],
  ['no .tgz archive', Buffer.from('<html>Not found</html>')],
  ['no .tgz archive', gzipSync('text'.repeat(500))],
])('another file is refused: %s', async ([reason, file]) => {
  expect((await inspectPackage(file)).error).toContain(reason);
});

test('each truncated package is refused, and so are damaged ones', async () => {
  const whole = packed(manifest);
  const random = new Random(1);
  const gzipHeaderBytes = 10;

  for (let length = 0; length < whole.length; length++) {
    expect((await inspectPackage(whole.subarray(0, length))).ok, `${length} bytes`).toBe(false);

    const damaged = Buffer.from(whole);
    damaged[random.between(gzipHeaderBytes, whole.length - 1)] ^= 0xff;
    expect((await inspectPackage(damaged)).ok).toBe(false);
  }
});
