/** Deployments that peers plan themselves: followed branches with their previews, and pasted files. */

export { sourceRequestBytesMax } from './limits.ts';
export { parseFilesRequest, parsePlanRequest, parseSourceRequest } from './sourceRequest.ts';
export { Sources } from './sources.ts';
