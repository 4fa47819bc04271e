/** Runs the real hosting code of three peers in virtual time, under faults and overlapping commands. */

export { type HostingReport, runHostingSeed } from './hostingRun.ts';
export { type CommandName, commandNames } from './operators/operators.ts';
