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

export function hasRequestLimits({ rates, bodyBytesMax }: RequestLimits): boolean {
  return rates !== undefined || bodyBytesMax !== undefined;
}
