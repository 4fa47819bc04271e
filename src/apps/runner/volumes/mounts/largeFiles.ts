import { closeSync, ftruncateSync, openSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../../foundation/base/index.ts';
import { wholeRangeOf } from '../../../volume/index.ts';
import { pointArea } from '../../blocks/index.ts';

/** Whether the file system of a folder refuses a sparse file as long as an image with restore points. */
export function refusesPointArea(folder: string): boolean {
  const { offset, length } = wholeRangeOf(pointArea);
  const path = join(folder, `.length-${process.pid}`);
  const file = attempt(() => openSync(path, 'w'));
  if (file === undefined) return false;

  try {
    rmSync(path);
    ftruncateSync(file, offset + length + pointArea.regionBytes);
    return false;
  } catch (error) {
    return ['EFBIG', 'EINVAL'].includes((error as NodeJS.ErrnoException).code!);
  } finally {
    closeSync(file);
  }
}
