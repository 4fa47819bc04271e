/** The status report. */

export { CachedReport } from './cachedReport.ts';
export { withoutHidden } from './peerReports.ts';
export { reasonNotReady } from './readiness.ts';
export { residentBytes, statusReport } from './statusReport.ts';
export { withPeersOnly, withUsableKeys } from './visibleStatus.ts';
