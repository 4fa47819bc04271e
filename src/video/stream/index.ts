/** The formats of a video stream that peers and viewers share: announcements, pieces, playlists and URLs. */
export {
  type Announcement,
  announce,
  announcementPage,
  isAuthentic,
  isPieceOf,
  type PlaylistEntry,
  pieceCountOf,
  piecesOf,
  readAnnouncement,
  reannounce,
  stripeOf,
} from './announcement.ts';
export { bytesOfHex, type Cryptography, hashBytes, hexOf, keyBytes, signatureBytes } from './cryptography.ts';
export {
  announcementsPerPage,
  pieceBytes,
  playlistSegments,
  renditionsMax,
  segmentBytesMax,
  segmentMs,
  slowRate,
  stripeCount,
  stripes,
} from './limits.ts';
export { masterPlaylist, mediaPlaylist } from './playlist.ts';
export { SignedFormat } from './signedFormat.ts';
export {
  latencyFor,
  playbackRateFor,
  type Rendition,
  type StreamInfo,
  type StreamPhase,
  type StreamStatus,
  streamPaths,
} from './streamInfo.ts';
export { Timeline } from './timeline.ts';
export { TokenBucket } from './tokenBucket.ts';
