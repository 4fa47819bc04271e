/** Replicated volumes in the runner: their mounts, space, backups and users. `../blocks` has their data. */

export { removeFailedConversion } from './conversionLeftovers.ts';
export { hasStrictPageLimit } from './dirtyPages.ts';
export { VolumeSupport } from './mounts/volumeSupport.ts';
export { ReplicatedVolume } from './replicatedVolume.ts';
export { VolumeHold } from './volumeHold.ts';
export { VolumeProcess } from './volumeProcess.ts';
