/** Runs ordinary asynchronous code in virtual time, with a store in memory. */

export { MemoryStore } from './memoryStore.ts';
export { real } from './realTime.ts';
export { currentPlace, Scheduler, VirtualProcess } from './scheduler.ts';
export {
  areGlobalsHidden,
  replace as replaceInSimulation,
  testProcessName,
  useVirtualGlobals,
} from './virtualGlobals.ts';
