/** Previews and their expiry. */

export { PreviewRemoval } from './previewRemoval.ts';
export { type PreviewRequest, Previews } from './previews.ts';
