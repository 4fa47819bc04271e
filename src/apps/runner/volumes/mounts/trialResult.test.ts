import { expect, test } from 'vitest';
import { findingIn, verdictOf } from './trialResult.ts';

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

const future = 'Superblock last mount time (Sun Jan  1 2040,\n\tnow = Sat Jan  2 2027) is in the future.';

test.each([
  ['clean', 'repairable', 'c7: Group descriptor 0 checksum is 0x0001, should be 0x94cf.  FIXED.'],
  ['clean', 'repairable', 'c7 contains a file system with errors, check forced.'],
  ['unmountable', 'unmountable', 'c7 contains a file system with errors, check forced.'],
  ['clean', 'clean', `c7: ${future}\nFIXED.`],
  ['clean', 'clean', '\t(by less than a day, probably due to the hardware clock being incorrectly set)  FIXED.'],
  ['clean', 'clean', 'c7: recovering journal\nc7: Clearing orphaned inode 12 (uid=0, gid=0, mode=0100600, size=0)'],
  ['clean', 'clean', 'c7 primary superblock features different from backup, check forced.'],
  ['unfinished', 'clean', `${future}\nFix? no\n\nPass 1: Checking inodes, blocks, and sizes`],
  ['unfinished', 'clean', 'Inode 12 extent tree (at level 1) could be narrower.  Optimize? no'],
  ['unfinished', 'clean', 'Free blocks count wrong (5, counted=14319).\nFix? no'],
  ['unfinished', 'inconsistent', "Entry 'p' in / (2) has an incorrect filetype (was 1, should be 0).\nFix? no"],
])('a trial that ends as %s is %s by its output (%#)', (byExit, verdict, output) => {
  expect(verdictOf(byExit, `${output}\n`)).toBe(verdict);
});
