/**
 * Runs a component in this thread or in a worker, by configuration. Events are transferred in batches through ring
 * buffers in shared memory, encoded by the schemas of their ports.
 */
export { type Placement, place } from './place.ts';
