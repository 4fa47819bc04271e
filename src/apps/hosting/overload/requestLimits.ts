import type { ActionOf } from '../../../management/autopilot/index.ts';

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
