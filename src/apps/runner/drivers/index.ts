/** The ways to run a task: as a process, as a container, or as a static site. */

export { Containers } from './container/containers.ts';
export { type ImageJob, ImageJobs, type RegistryJob } from './container/images/imageJobs.ts';
export { parseReference } from './container/images/imageReference.ts';
export { blobFolderOf, checkBlobs } from './container/images/imageStore.ts';
export { Images } from './container/images/images.ts';
export { stacksIn } from './container/images/layerStore.ts';
export { cutOffStopMs } from './container/limits.ts';
export { makeProbeImage, runProbeContainer } from './container/probeContainer.ts';
export type { Runc } from './container/runc.ts';
export { ServerContainers, type TrialJob } from './container/servers/serverContainers.ts';
export { containerSupport } from './container/tools.ts';
export { WrittenLayers } from './container/written/writtenLayers.ts';
export { processDriver } from './process/processWorkload.ts';
export { viewOfRelease } from './process/releaseView.ts';
export { Site } from './site/site.ts';
