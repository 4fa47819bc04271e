/** The workflows of the system, and one list of all its long operations. */

export type { ConversionRunner } from './databaseConversion.ts';
export { LongOperations, type Submitter } from './longOperations.ts';
