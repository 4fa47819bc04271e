/** The table of health conditions, and what follows from it: the health of the system and its alerts. */

export { agreedTime } from './agreedTime.ts';
export { type Alert, AlertTracker } from './alertTracker.ts';
export { assess, isObserved } from './assessment.ts';
export { toleranceOfCells, toleranceText } from './faultTolerance.ts';
export { dayMs, diskSampleDays, diskSamplesPerDay, preallocatedBytesMin, slowCommandMs } from './limits.ts';
export { encodeMachineReport, machineReportOf, parseMachineReport } from './machineReport.ts';
export type {
  Aging,
  DnsState,
  Interval,
  MachineReport,
  MachineState,
  Observation,
  ObservedPeer,
  StoredObservation,
} from './observation.ts';
export { emptySources, unknownSources } from './observation.ts';
export { headlineOf, type Problem, problemsOf } from './problems.ts';
export { kindOf } from './row.ts';
export { nameOfDistribution } from './rows/aging.ts';
export { backupWarning } from './rows/backups.ts';
export { currentCopies, isDegraded } from './rows/data.ts';
export { isAboutPeer, rowGroups, rowOf, rows } from './table.ts';
export { counted, listed } from './words.ts';
