/** The application name of programs that use the root key space, unless a deployed application has it. */
export const localApp = 'local';

/** A type of callable components, as `/apps/NAME/callables` shows it. */
export interface CallableTypeReport {
  readonly type: string;
  /** Whether an operator has stopped its rebalancing. */
  readonly isHeld: boolean;
  readonly instances: readonly CallableInstanceReport[];
}

/** An instance that serves a type. */
export interface CallableInstanceReport {
  readonly instance: string;
  readonly version: string;
  readonly isLeaving: boolean;
  /** The number of ranges that it owns, of 128. */
  readonly ranges: number;
  /** The calls of about the last 15 s, where slow ones count several times. */
  readonly load: number;
  /** The number of components in its memory. */
  readonly awake: number;
  /** A recent failure; empty if there is none. */
  readonly problem: string;
}

/** One page of the stored names of a type. It may be short or empty before the end. */
export interface CallableNamesReport {
  readonly names: readonly string[];
  /** The parameter `after` of the next page; missing at the end. */
  readonly next?: string | undefined;
}

/** One callable component as of its last commit. Values are JSON text, and end with `…` if they were cut. */
export interface CallableReport {
  readonly range: number;
  /** The instance that owns the range; empty if none does. */
  readonly owner: string;
  /** `invalid`: another program has overwritten its key. */
  readonly record: 'stored' | 'missing' | 'invalid';
  /** Missing until a handler has changed the initial state. `length`: its characters in the store. */
  readonly state?: { readonly version: string; readonly text: string; readonly length: number } | undefined;
  /** The number of timers. `timers` contains the earliest of them. */
  readonly timerCount: number;
  readonly timers: readonly {
    readonly handler: string;
    readonly id: string;
    /** Milliseconds since 1970. */
    readonly atMs: number;
    readonly data: string;
    readonly failures: number;
  }[];
  /** The values that were set, for this name or for its whole type. Other attributes have their initial values. */
  readonly attributes: readonly { readonly name: string; readonly value: string; readonly scope: 'name' | 'type' }[];
}
