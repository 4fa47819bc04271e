import { open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { publish } from '../../../../foundation/disk/index.ts';
import { logFolderName, segmentsIn } from './backupChains.ts';

const zeros = Buffer.alloc(64 * 1024);

/**
 * Frees the disk space of the zeros at the end of complete segments, from `first` on. Their content stays the same. Each
 * base backup, also one that fails, makes the primary fill up two segments with zeros.
 */
export async function makeSegmentsSparse(chain: string, first: string): Promise<void> {
  for (const name of await segmentsIn(chain))
    if (name >= first && !name.endsWith('.partial'))
      await makeSparse(join(chain, logFolderName, name), join(chain, 'sparse'));
}

async function makeSparse(path: string, draft: string): Promise<void> {
  const bytes = await readFile(path);
  let end = bytes.length;
  while (end >= zeros.length && zeros.equals(bytes.subarray(end - zeros.length, end))) end -= zeros.length;
  if (end === bytes.length) return;

  const file = await open(draft, 'w', 0o600);
  try {
    await file.writeFile(bytes.subarray(0, end));
    await file.truncate(bytes.length);
    await file.sync();
  } finally {
    await file.close();
  }

  await publish(draft, path);
}
