import { diskFullShare, diskRelievedShare } from './limits.ts';

/** Whether copies are moved away from a disk: from one limit on, until it is below a lower one. */
export function relieved(isRelieving: boolean, used: number): boolean {
  return used >= (isRelieving ? diskRelievedShare : diskFullShare);
}
