/** The sizes of the data folder. */

export { DiskSurvey } from './diskSurvey.ts';
export type { Owners } from './storedPaths.ts';
