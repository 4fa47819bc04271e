import { randomBytes } from 'node:crypto';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { hasOnlyTextAcls } from './archivedAcls.ts';

const text = '80 SCHILY.acl.access=user::rw-\nuser:ann:r--\ngroup::r--\nmask::r--\nother::---\n';
const junk = Array.from({ length: 8 }, () => randomBytes(100_000));

test.each([
  ['text', [gzipSync(text)], true],
  ['both forms', [gzipSync(`${text}85 SCHILY.xattr.system.posix_acl_access=`)], false],
  ['damage', junk, false],
  ['padding', [gzipSync(text), Buffer.alloc(100_000), Buffer.alloc(100_000), Buffer.alloc(100_000)], true],
])('an archive with %s is searched for ACLs, and still arrives whole', async (_name, chunks, expected) => {
  const archive = Readable.from(chunks);
  const received = buffer(archive.pipe(new PassThrough()));

  expect(await hasOnlyTextAcls(archive)).toBe(expected);
  expect((await received).equals(Buffer.concat(chunks))).toBe(true);
});
