import { execFileSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { diskSpaceOf } from './freeSpace.ts';

test('a disk is as full as df says, whatever it reserves for root', async () => {
  const difference = (): number => {
    const percent = Number(/(\d+)%/.exec(execFileSync('df', ['-P', tmpdir()], { encoding: 'utf8' }))![1]);
    const { totalBytes, freeBytes } = diskSpaceOf(tmpdir());
    return Math.abs(100 * (1 - freeBytes / totalBytes) - percent);
  };
  // df rounds up, and other tests write meanwhile.
  await expect.poll(difference).toBeLessThanOrEqual(1);
});
