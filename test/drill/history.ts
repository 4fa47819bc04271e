/** All times are milliseconds since the start of the drill. */
export interface Span {
  readonly startMs: number;
  readonly endMs: number;
}

/** One write of a client, or one probe of background work. */
export interface Attempt extends Span {
  readonly workload: string;
  /** The workload, with the machine whose ingress the client uses. */
  readonly client: string;
  /** Missing after a success. */
  readonly error?: string;
}

/** An acknowledged write. */
export interface Write extends Span {
  readonly workload: string;
  readonly name: string;
  /** The machine of the instance that acknowledged it. */
  readonly machine: string | undefined;
}

export interface StatusSample {
  readonly atMs: number;
  readonly peer: string;
  /** The ids of the critical and warning conditions; missing if the peer did not respond. */
  readonly ids?: readonly string[];
}

export interface Alert {
  readonly atMs: number;
  readonly id: string;
  readonly status: 'firing' | 'resolved';
  readonly peer: string;
  readonly text: string;
}

export interface MachineSpan extends Span {
  readonly machines: readonly string[];
}

/** The observations of one run. The checks are functions of it. */
export class History {
  readonly attempts: Attempt[] = [];
  readonly writes: Write[] = [];
  readonly statuses: StatusSample[] = [];
  readonly alerts: Alert[] = [];
  readonly faults: MachineSpan[] = [];
  /** The times in which the manual lets a kept folder on these machines lose writes. */
  readonly folderLosses: (MachineSpan & FolderLoss)[] = [];
  /** The times at which the host of the test bed was overloaded. */
  readonly hostOverloadsMs: number[] = [];
}

export function isOverlapping(one: Span, other: Span): boolean {
  return one.startMs <= other.endMs && other.startMs <= one.endMs;
}

export interface FolderLoss extends Span {
  /** The loss may begin anywhere in the span, and covers at most this time. */
  readonly lengthMsMax?: number;
}
