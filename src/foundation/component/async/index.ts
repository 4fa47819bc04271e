/**
 * Handlers that return promises. Packages that must be deterministic cannot import this module, because a simulation's
 * seed does not control promises. `exclusive` handlers block their component until the promise settles, as in Kompact;
 * `interleaved` ones do not.
 */
export { type AsyncOptions, exclusive, type Undertaking } from './exclusive.ts';
export { type InterleaveOptions, interleaved } from './interleaved.ts';
