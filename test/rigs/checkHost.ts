import type { CheckHost } from '../../src/apps/runner/workload/index.ts';

/** The only instance of a new release, which has no data and does nothing. */
export function checkHost(changes: Partial<CheckHost> = {}): CheckHost {
  return {
    hasData: false,
    startTimeoutMs: undefined,
    lateStarts: 0,
    traffic: { answered: 0, unserved: 0 },
    standing: () => ({ isLive: false, hasHealthySibling: false }),
    activity: () => ({ cpuMs: 0, bytes: 0, outputMs: Number.NEGATIVE_INFINITY }),
    onOverdue: () => undefined,
    onImpliedCheck: () => undefined,
    ...changes,
  };
}

export const lastLiveInstance = { standing: () => ({ isLive: true, hasHealthySibling: false }) };
