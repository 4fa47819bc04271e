import { promisify } from 'node:util';
import { brotliCompress, brotliDecompressSync } from 'node:zlib';
import type { StoredCaptions } from '../../../apps/hosting/index.ts';
import { unpackedCaptionBytesMax } from './limits.ts';

const unpacked = new WeakMap<StoredCaptions, Buffer>();

export async function packCaptions(text: string): Promise<string> {
  return (await promisify(brotliCompress)(text)).toString('base64');
}

export function unpackCaptions(captions: StoredCaptions): Buffer {
  const content =
    unpacked.get(captions) ??
    brotliDecompressSync(Buffer.from(captions.packed, 'base64'), { maxOutputLength: unpackedCaptionBytesMax });
  unpacked.set(captions, content);
  return content;
}
