import type { ActionOf } from '../../autopilot/index.ts';

/** The requests that one client may send to a path and all below it. */
export interface RateLimit {
  /** Empty: all methods. */
  readonly method: string;
  readonly path: string;
  readonly requests: number;
  readonly periodMs: number;
}

/** The limits that the file of an application sets for a service. They hold whatever the policy says. */
export interface RequestLimits {
  readonly rates?: readonly RateLimit[] | undefined;
  readonly bodyBytesMax?: number | undefined;
}

/** The settings of the loop `overload` for a service. */
export interface Protection {
  readonly mode: 'act' | 'advise' | 'off';
  /** Autoscaling can still add instances. */
  readonly canGrow: boolean;
}

export type RefusalReason = ActionOf<'throttle'>['reason'];

/** The requests that an ingress has refused since its start. */
export interface RefusalCount {
  readonly app: string;
  readonly service: string;
  readonly reason: RefusalReason;
  readonly count: number;
}

/** A client that an ingress has just refused, or would have. */
export interface Throttling extends Omit<ActionOf<'throttle'>, 'kind'> {
  readonly evidence: Readonly<Record<string, number>>;
  readonly isAdvice: boolean;
}

export function hasRequestLimits({ rates, bodyBytesMax }: RequestLimits): boolean {
  return rates !== undefined || bodyBytesMax !== undefined;
}
