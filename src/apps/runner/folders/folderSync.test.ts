import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { TreeSync } from '../../../foundation/disk/index.ts';
import { FolderSync } from './folderSync.ts';
import { diskErrorKeptMs, folderSyncMs } from './limits.ts';

test.for([
  ['EIO', [true, true, false]],
  ['ENOSPC', [true, false, false]],
])('after %s, the problem shows as %j', async ([code, expected]) => {
  const failure = Object.assign(new Error(code), { code });
  const run = vi.spyOn(TreeSync.prototype, 'run').mockResolvedValue().mockRejectedValueOnce(failure);
  onTestFinished(() => run.mockRestore());
  const sync = new FolderSync('unused');

  const shown = [];
  for (const nowMs of [0, folderSyncMs, diskErrorKeptMs]) {
    const clock = vi.spyOn(performance, 'now').mockReturnValue(nowMs);
    sync.tick(true);
    await nextTurn();
    clock.mockRestore();
    shown.push(sync.problem !== '');
  }

  expect(shown).toEqual(expected);
});
