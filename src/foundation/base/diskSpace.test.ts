import { expect, test } from 'vitest';
import { usableSpaceIn } from './diskSpace.ts';

test.each([
  ['enough inodes', { files: 100, ffree: 90 }, 5_000],
  ['few inodes', { files: 100, ffree: 2 }, 200],
  ['no fixed number of inodes', { files: 0, ffree: 0 }, 5_000],
])('the free space of a disk with %s', (_, inodes, freeBytes) => {
  const blocks = { bsize: 10, blocks: 1_050, bfree: 550, bavail: 500 };

  expect(usableSpaceIn({ ...blocks, ...inodes })).toEqual({ totalBytes: 10_000, freeBytes });
});
