/** A headless viewer in Node. It is not a peer: it has the same rights as a browser. */
export { type HeadlessOptions, startHeadless } from './headless.ts';
