import type { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';

/** The two forms of ACLs in the headers of an archive. Only one with a mask or a default says more than the mode. */
const asText = / SCHILY\.acl\.(default=\w|access=[^\0]{0,900}?mask::)/;
const asAttribute = ' SCHILY.xattr.system.posix_acl_';
const overlapLength = 1_024;

/** Whether a compressed archive has its ACLs only as text, which names users that a peer does not know. */
export function hasOnlyTextAcls(archive: Readable): Promise<boolean> {
  const plain = archive.pipe(createGunzip());
  let hasText = false;
  let hasAttribute = false;
  let text = '';

  plain.on('data', (chunk: Buffer) => {
    text = text.slice(-overlapLength) + chunk.toString('latin1');
    hasText ||= asText.test(text);
    hasAttribute ||= text.includes(asAttribute);
  });

  // The peer reports a damaged archive.
  plain.on('error', () => archive.resume());
  return new Promise((resolve) => plain.on('close', () => resolve(hasText && !hasAttribute)));
}
