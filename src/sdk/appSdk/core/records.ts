import {
  attempt,
  type Bytes,
  bytesOfText,
  type Key,
  prefixRange,
  textOfBytes,
} from '../../../foundation/base/index.ts';
import type { SimpleCommand } from '../../../store/command/index.ts';
import { decisionsKept, outputLengthMax, recordBytesMax, recordsMax, textLengthMax } from './limits.ts';

/*
 * The records of an application's loops and components are JSON under these keys of its own store (format 1, version 0.4.0). The
 * application can write anything there, so every reader validates them.
 */
export const recordPrefix = 'selfman:app:';
export const decisionPrefix = 'selfman:decision:';
export const leaseKey = (holder: string): Key => `${recordPrefix}lease:${holder}`;
export const componentKey = (name: string): Key => `${recordPrefix}component:${name}`;
/** `path`: `NAME/@ATTRIBUTE`. */
export const attributeKey = (path: string): Key => `${recordPrefix}attribute:${path}`;
export const requestKey = (id: string): Key => `${recordPrefix}request:${id}`;
export const responseKey = (id: string, holder: string): Key => `selfman:response:${id}:${holder}`;
export const stateKey = (name: string): Key => `selfman:state:${name}`;
export const decisionKey = (name: string, number: number): Key => `${decisionPrefix}${name}:${number % decisionsKept}`;

export const namePattern = /^[A-Za-z0-9][\w.-]{0,63}$/;

/** The result of `decide`. */
export type Output = string | number;

/** The state of a loop that survives a takeover. Times are milliseconds since 1970. */
export interface LoopState {
  readonly output: Output;
  /** Whether `act` has run for this output. */
  readonly isApplied: boolean;
  /** The output before the last change by `decide`, and the time of that change; 0 if there was none. */
  readonly previous: Output;
  readonly changedMs: number;
  readonly cooldownMs: number;
  readonly reversalsMs: readonly number[];
  readonly advisesUntilMs: number;
  /** Why the last pass failed; empty if it did not. */
  readonly problem: string;
}

/** Every commit of the holder checks the version of this record, so a takeover or a hold fences it (APP-1, APP-2). */
export interface ComponentRecord {
  /** The name of the definition. */
  readonly type: string;
  /** The id of a lease: `INSTANCE~RANDOM`. */
  readonly holder: string;
  /** Grows with each takeover. */
  readonly token: number;
  readonly isHeld: boolean;
  /** The number of entries in its history so far. */
  readonly decisions: number;
  /** A component that is no loop does not run, or cannot save its state. Missing before version 0.5.0. */
  readonly isFailing?: boolean | undefined;
  /** Missing for a component that is no loop. */
  readonly loop?: LoopState | undefined;
}

/** An entry of a loop's history. */
export interface LoopDecision {
  readonly name: string;
  /** Counts the decisions of this loop. */
  readonly number: number;
  /** Milliseconds since 1970; in a simulation since its start. */
  readonly atMs: number;
  /** The instance that decided. */
  readonly by: string;
  /** `done`: the output changed, or stays. `advice`: it would have changed. `failed`: the loop's code failed. */
  readonly state: 'done' | 'advice' | 'failed';
  /** The output afterwards; empty for a component. */
  readonly output: Output;
  readonly text: string;
}

export function isOutput(value: unknown): value is Output {
  return Number.isFinite(value) || (typeof value === 'string' && value.length <= outputLengthMax);
}

export function instanceOf(holder: string): string {
  return holder.split('~')[0]!;
}

/** One line of limited length, without characters that control a terminal or the direction of text. */
export function printable(text: string): string {
  return text.slice(0, textLengthMax).replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu, ' ');
}

/** Undefined if the bytes are not JSON. */
export function jsonIn(bytes: Bytes): unknown {
  return attempt(() => JSON.parse(textOfBytes(bytes)));
}

export function putJson(key: Key, value: unknown): SimpleCommand & { readonly kind: 'put' } {
  const always = { when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false } as const;
  return { kind: 'put', key, value: bytesOfText(JSON.stringify(value)), ...always };
}

/** The command that reads all records with a prefix. */
export function readAll(prefix: Key): SimpleCommand {
  const limits = { rowsMax: recordsMax, bytesMax: recordBytesMax };
  return { kind: 'range', ...prefixRange(prefix), ...limits, isDown: false, withValues: true };
}

type Checks<T> = { readonly [K in keyof T]-?: (value: unknown) => boolean };

const isText = (value: unknown): boolean => typeof value === 'string';
const isFlag = (value: unknown): boolean => typeof value === 'boolean';
/** The upper limit is that of a `Date`. */
const isAmount = (value: unknown): boolean => typeof value === 'number' && value >= 0 && value <= 8.64e15;

function matches<T>(value: unknown, checks: Checks<T>): value is T {
  if (typeof value !== 'object' || value === null) return false;
  const entries = Object.entries<(value: unknown) => boolean>(checks);
  return entries.every(([name, isValid]) => isValid((value as Record<string, unknown>)[name]));
}

const loopChecks: Checks<LoopState> = {
  output: isOutput,
  previous: isOutput,
  isApplied: isFlag,
  problem: isText,
  changedMs: isAmount,
  cooldownMs: isAmount,
  advisesUntilMs: isAmount,
  reversalsMs: (value) => Array.isArray(value) && value.every(isAmount),
};

/** Undefined if the value is not a valid record. */
export function componentRecordIn(value: unknown): ComponentRecord | undefined {
  const checks = { type: isText, holder: isText, token: isAmount, isHeld: isFlag, decisions: isAmount };
  const optional = {
    isFailing: (one: unknown) => one === undefined || isFlag(one),
    loop: (one: unknown) => one === undefined || matches(one, loopChecks),
  };
  return matches<ComponentRecord>(value, { ...checks, ...optional }) ? value : undefined;
}

export function decisionIn(value: unknown): LoopDecision | undefined {
  const state = (one: unknown): boolean => one === 'done' || one === 'advice' || one === 'failed';
  const checks = { name: isText, number: isAmount, atMs: isAmount, by: isText, state, output: isOutput, text: isText };
  return matches<LoopDecision>(value, checks) ? value : undefined;
}
