/*
 * Deprecated names of version 0.1, kept for existing programs. New programs use the names before `as`.
 */
export type { AffectedKeys as Cover } from '../../sdk/client/index.ts';
export type { LeaveOutcome as Departure } from './core/leaveOutcome.ts';
export type { EndReason as Ended } from './core/startupStatus.ts';
