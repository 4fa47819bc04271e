/** Tests of an application's components: the real runtime in memory, with virtual time and faults by seed. */

export { type SimulationOptions, simulateApp } from './simulateApp.ts';
export type { SimulatedApp } from './simulatedApp.ts';
