/** The history of measurements. */

export { Monitor } from './monitor.ts';
export { runnableThreads } from './processor.ts';
export type { Totals } from './totals.ts';
