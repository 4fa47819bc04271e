import { roomBytesMin } from '../../../apps/hosting/index.ts';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

/** The pause between two passes of the loop. */
export const updatePollMs = 5_000;
/** A message that a receiver has not taken is repeated at the first interval, for the second. */
export const noticeRetryMs = minuteMs;
export const noticeMsMax = 24 * hourMs;
/** The time for all questions to the registries about one application. */
export const checkMsMax = 5 * minuteMs;
/** The tags whose digests are compared with that of `latest`, and with those of a tag without a version. */
export const ceilingTagsMax = 10;
export const versionTagsMax = 40;

/** A rehearsal fails after this long without a peer. */
export const rehearsalBreakMsMax = 10 * minuteMs;
/** Its copy expires by itself after this time. */
export const copyLifeMs = 72 * hourMs;
/** The time for the start of the live release there, and for that of the new one. */
export const liveStartMsMax = 30 * minuteMs;
export const newStartMsMax = 24 * hourMs;
/** How long the new one may show no progress. In production it gets this factor of what it has needed, and the margin. */
export const silentMigrationMsMax = hourMs;
export const migrationFactor = 3;
export const migrationMarginMs = 5 * minuteMs;
/** The new release must still work this long after its start: in a rehearsal, and before clients reach it. */
export const rehearsalSettleMs = 10_000;
export const admissionSettleMs = 2_000;
/** The time for the instances of an application to stop, and for its jobs to end before that. */
export const stopMsMax = 15 * minuteMs;
/** The free space that a rehearsal leaves on a disk. Below it production would begin to lose its points. */
export const spareBytesMin = 1.5 * roomBytesMin;
export const roomPollMs = 1_000;

/** The pages that are read at the same time, the attempts for one that fails, and the pause between them. */
export const pagesAtOnce = 4;
export const pageAttemptsMax = 3;
export const pageRetryMs = 1_000;
/** The time for a request to another peer. */
export const peerRequestMsMax = 10_000;
/** The output that is kept: the last lines of each instance, all lines, and the characters of each. */
export const instanceLinesMax = 20;
export const outputLinesMax = 60;
export const lineLengthMax = 200;

/** The only peer with an upgraded database may be absent this long, before its old data is restored and upgraded again. */
export const onlyCopyAbsentMsMax = minuteMs;
/** How long its application stays stopped until a standby follows. */
export const firstStandbyMsMax = 10 * minuteMs;
/** How long an upgrade waits for the other standbys and for the first backup. */
export const aftercareMsMax = 6 * hourMs;
