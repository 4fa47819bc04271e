import { expect, test } from 'vitest';
import { findingIn } from './trialResult.ts';

test.each([
  [
    'c77a1b: recovering journal\nc77a1b contains a file system with errors, check forced.\nc77a1b: Directory inode 13, block #0, offset 0: directory corrupted\n\n\t(i.e., without -a or -p options)',
    'Directory inode 13, block #0, offset 0: directory corrupted',
  ],
  [
    "c77a1b: clean, 33/65536 files\ne2fsck 1.47.0 (5-Feb-2023)\nPass 2: Checking directory structure\nEntry 'f1' in /own/files (13) has deleted/unused inode 17.  Clear? no",
    "Entry 'f1' in /own/files (13) has deleted/unused inode 17",
  ],
  [
    'e2fsck: Bad magic number in super-block while trying to open /dev/loop3\n    e2fsck -b 32768 <device>',
    'e2fsck: Bad magic number in super-block while trying to open the device',
  ],
])('the finding is the first error, not the last advice (%#)', (output, finding) => {
  expect(findingIn(output)).toBe(finding);
});
