import type { AnyDefinition } from './definition.ts';

/** Which components restart: the failed one, also its younger siblings, or all children of its owner. */
export type RestartScope = 'one-for-one' | 'rest-for-one' | 'one-for-all';

/** The delay before a restart: `firstMs`, multiplied by `factor` for each further restart within the window. */
export interface Backoff {
  readonly firstMs: number;
  readonly factor: number;
  readonly waitMaxMs: number;
}

/** The maximum number of restarts, the window in milliseconds, and the delays between them. */
export interface RestartRule {
  /** More than `restartsMax` restarts within `withinMs` escalate the failure. */
  readonly restartsMax: number;
  readonly withinMs: number;
  readonly backoff?: Backoff;
}

/** The owner's reaction when a component fails. */
export type Supervision =
  /** Keep the state and continue with the next event. */
  | { readonly on: 'resume' }
  /** Restart it and continue with the waiting events. With `state: 'last'` it begins with its last saved state. */
  | ({ readonly on: 'restart'; readonly state?: 'fresh' | 'last'; readonly scope?: RestartScope } & RestartRule)
  /** Replace it by another definition, which must have the same ports, and continue with the waiting events. */
  | ({ readonly on: 'replace'; readonly with: Substitute } & RestartRule)
  /** Remove it. */
  | { readonly on: 'destroy' }
  /** Let the owner fail instead. This is the default, so that unexpected failures are never ignored by accident. */
  | { readonly on: 'escalate' };

/** A definition and its init, to replace another component: made by `substitute`. */
export interface Substitute {
  readonly definition: AnyDefinition;
  readonly init: unknown;
}

/** A bug that occurred at run time: the component, the event with its payload, and the error. */
export interface Fault {
  readonly path: string;
  readonly event: string;
  /** The payload of the event; undefined if a hook failed instead of an event handler. */
  readonly payload?: unknown;
  readonly error: unknown;
}
