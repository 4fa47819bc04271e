/** The volume process, which stores and replicates the blocks of volumes. `main.ts` is the program. */

export { blocksName, preserveOtherLineage } from './disk/copyFiles.ts';
export { spareName } from './disk/hostSpace.ts';
export { ReplacedBlocks } from './disk/replacedBlocks.ts';
export { fuseOptions } from './fuse/deviceFile.ts';
export {
  deviceBytes,
  heartbeatMs,
  hostReserveBytes,
  missedHeartbeatsMax,
  pointArea,
  sectorBytes,
  transfersMax,
} from './limits.ts';
export type { AttachOrder, BlockOrder, BlockReport, BlockSettings, CopiesOrder } from './messages.ts';
