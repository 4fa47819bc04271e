import type { Geometry, PointArea } from '../../volume/index.ts';
import { diskReserveBytes } from '../data/index.ts';

const kibibyte = 1024;
const mebibyte = 1024 * kibibyte;

/** These three are part of the stored format. The sector is the unit of the device, and of direct I/O. */
export const sectorBytes = 4 * kibibyte;
export const geometry: Geometry = { sectorBytes, extentBytes: 64 * kibibyte, regionBytes: 4 * mebibyte };
export const deviceBytes = 8 * mebibyte * mebibyte;
/** So is this one. It lies above the largest file system, and has room for 1 TiB. */
export const pointArea: PointArea = { ...geometry, offset: deviceBytes, slotsMax: 2 ** 24 };

/** The largest request of the kernel, and the largest read or write of a file. */
export const transferBytesMax = 512 * kibibyte;
/** The reads and writes of files that run at once, over all volumes. */
export const transfersMax = 24;
/** A device takes no further request while it has this many open ones, or this many bytes in them. */
export const openRequestsMax = 128;
export const openBytesMax = 2 * mebibyte;
/** The operations of one disk that run side by side. */
export const batchLengthMax = 256;
/** The pause before a failed operation of a disk is repeated. */
export const diskRetryMs = 500;
/** The program that frees space in files ends after this time without a call. */
export const puncherIdleMs = 1_000;
/** With less free space a snapshot ends, then the files of a primary cannot grow, and last a copy stops following. */
export const hostReserveBytes = { snapshot: 3 * diskReserveBytes, files: 2 * diskReserveBytes, copy: diskReserveBytes };
/** The size of a file that is deleted when the disk is full, so that the writes in progress can end. */
export const spareBytes = 64 * mebibyte;

/** The numbers of all regions of a full device, as text. */
export const regionListBytesMax = 32 * mebibyte;
/** The regions of one copy whose checksums are in memory. Each takes 4 KiB. */
export const cachedRegionsMax = 8_192;
/** A sync stores the checksums of at most this many regions, and leaves the others to the next one. */
export const storedRegionsMax = 64;
/** On a copy that may lack checksums, a sync looks for missing ones in at most this many regions. */
export const surveyedRegionsMax = 4;
/** Of the extents that repairs have overwritten, a copy keeps those of this many repairs, up to this size together. */
export const retiredRepairsMax = 64;
export const retiredBytesMax = 256 * mebibyte;
/** It also keeps the newest repair, and the first of this many terms, if the disk has their size and this much more free. */
export const retiredTermsMax = 8;
export const retiredRoomBytesMin = 2_048 * mebibyte;
/** The reports of damage that a copy keeps. With this many, `e2fsck` repairs nothing more. */
export const incidentsMax = 8;
/** A copy looks for its reports once in this many heartbeats, and logs at most this many damaged places meanwhile. */
export const incidentPollBeats = 5;
export const damageLinesMax = 4;

/** The largest first message of a link, and the largest later one: the stamps of a full device. */
export const greetingBytesMax = kibibyte;
export const messageBytesMax = 64 * mebibyte;
/** A link holds back writes and their replies up to this time and size, so that they travel with the next flush. */
export const batchMsMax = 16;
export const batchBytesMax = 256 * kibibyte;
/** From this size on, the bytes of a write are sent without a copy. */
export const unjoinedBytesMin = 128 * kibibyte;
/** How long a new link may wait for the order of its term. */
export const greetingMsMax = 2_000;
/** The pause before the next attempt to reach a copy grows by the first time, up to the second. */
export const redialStepMs = 100;
export const redialMsMax = 2_000;

/** How often the runner and the volume process tell each other that they run. */
export const heartbeatMs = 1_000;
/** After this many missed heartbeats the runner kills the volume process, and that one disconnects stalled devices. */
export const missedHeartbeatsMax = 30;
