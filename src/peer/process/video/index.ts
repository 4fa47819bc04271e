/** Video streams. */

export { HostedStreams, type StoredVideo } from './hostedStreams.ts';
export { StreamAdmin } from './streamAdmin.ts';
export { uploadIdPattern } from './uploads.ts';
