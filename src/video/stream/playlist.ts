import { bytesEqual } from '../../foundation/base/index.ts';
import type { Announcement } from './announcement.ts';
import { segmentMs } from './limits.ts';
import { type Rendition, streamPaths } from './streamInfo.ts';

/** Version 6 allows `EXT-X-MAP` in a media playlist (RFC 8216, section 7). */
const header = ['#EXTM3U', '#EXT-X-VERSION:6', '#EXT-X-INDEPENDENT-SEGMENTS'];

export function masterPlaylist(renditions: readonly Rendition[]): string {
  const variants = renditions.flatMap(({ bandwidth, width, height, codecs }, index) => [
    `#EXT-X-STREAM-INF:BANDWIDTH=${bandwidth},${width > 0 ? `RESOLUTION=${width}x${height},` : ''}CODECS="${codecs}"`,
    streamPaths.playlist(index),
  ]);
  return `${[...header, ...variants].join('\n')}\n`;
}

/**
 * Returns the media playlist of consecutive segments. A live playlist needs `isoTime`, which formats milliseconds since
 * 1970; without it the playlist is complete.
 */
export function mediaPlaylist(
  segments: readonly Announcement[],
  isoTime?: (ms: number) => string,
  isEnded = false,
): string {
  const longestMs = segments.reduce((longest, { durationMs }) => Math.max(longest, durationMs), segmentMs);
  const lines = [
    ...header,
    `#EXT-X-TARGETDURATION:${Math.round(longestMs / 1_000)}`,
    `#EXT-X-MEDIA-SEQUENCE:${segments[0]?.sequence ?? 0}`,
    isoTime ? `#EXT-X-DISCONTINUITY-SEQUENCE:${segments[0]?.discontinuity ?? 0}` : '#EXT-X-PLAYLIST-TYPE:VOD',
  ];

  for (const [index, { discontinuity, init, hash, startMs, durationMs }] of segments.entries()) {
    const before = segments[index - 1];
    // Players count these tags. Several restarts may have passed between two segments.
    for (let i = before?.discontinuity ?? discontinuity; i < discontinuity; i++) lines.push('#EXT-X-DISCONTINUITY');
    if (before === undefined || !bytesEqual(before.init, init))
      lines.push(`#EXT-X-MAP:URI="${streamPaths.init(init)}"`);
    if (isoTime) lines.push(`#EXT-X-PROGRAM-DATE-TIME:${isoTime(startMs)}`);
    lines.push(`#EXTINF:${(durationMs / 1_000).toFixed(3)},`, streamPaths.segment(hash));
  }

  if (!isoTime || isEnded) lines.push('#EXT-X-ENDLIST');
  return `${lines.join('\n')}\n`;
}
