/**
 * Selfman: one program that you start on each machine, and the machines become one system that runs itself. This is
 * the main entry point of the package: `connect` opens the store of a system, and `Peer.start` makes your program a
 * part of one.
 */

export { adoptFolder } from '../../foundation/world/real/index.ts';
export {
  type BackupReport,
  type CellReport,
  type Condition,
  type ConditionSeverity,
  type CopyReport,
  type FaultTolerance,
  type FigureReport,
  type HealthReport,
  type PeerReport,
  type SelfReport,
  type StatusReport,
  version,
} from '../../management/httpApi/index.ts';
export * from '../../sdk/client/node/index.ts';
export type { CellRemains } from '../../store/cell/index.ts';
export { type FolderNote, readNote, seatFolder, seatsIn } from '../folder/index.ts';
export type { LeaveOutcome } from './core/leaveOutcome.ts';
export type { PeerOptions } from './core/options.ts';
export type { EndReason } from './core/startupStatus.ts';
export { StartError } from './core/startupStatus.ts';
export * from './deprecated.ts';
export { examineFolder, type FolderReport, type JournalReport, type Symptom } from './doctor.ts';
export { Peer } from './peer.ts';
