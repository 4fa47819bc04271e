import type { Bytes } from '../../../foundation/base/index.ts';
import { sectorBytes } from './limits.ts';

/**
 * VOL-23: the content of the sectors of one volume that no copy had any more. It is part of the stored format. The id of
 * the volume is in it, so that a file with the image of another volume stays readable.
 */
export class LostSectors {
  readonly mark: Buffer;

  constructor(id: string) {
    this.mark = Buffer.alloc(sectorBytes, `Selfman has lost this sector of the volume ${id}.\n`);
  }

  /** `bytes` begin at a sector. */
  isIn(bytes: Bytes): boolean {
    for (let at = 0; at < bytes.length; at += sectorBytes)
      if (bytes[at] === this.mark[0] && this.mark.equals(bytes.subarray(at, at + sectorBytes))) return true;

    return false;
  }
}
