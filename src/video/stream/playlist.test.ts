import { expect, test } from 'vitest';
import { type Announcement, masterPlaylist, mediaPlaylist } from './index.ts';

function segment(sequence: number, discontinuity: number, durationMs = 2_000): Announcement {
  const init = Uint8Array.of(discontinuity);
  const hash = Uint8Array.of(sequence);
  return { sequence, discontinuity, durationMs, init, hash, startMs: sequence } as Announcement;
}

test('a live playlist marks a restart of the ingest, and names the new initialization section', () => {
  const lines = mediaPlaylist([segment(17, 1), segment(18, 2)], (ms) => `T${ms}`).split('\n');
  expect(lines.slice(3)).toEqual([
    ...['#EXT-X-TARGETDURATION:2', '#EXT-X-MEDIA-SEQUENCE:17', '#EXT-X-DISCONTINUITY-SEQUENCE:1'],
    ...['#EXT-X-MAP:URI="01.mp4"', '#EXT-X-PROGRAM-DATE-TIME:T17', '#EXTINF:2.000,', '11.m4s'],
    '#EXT-X-DISCONTINUITY',
    ...['#EXT-X-MAP:URI="02.mp4"', '#EXT-X-PROGRAM-DATE-TIME:T18', '#EXTINF:2.000,', '12.m4s', ''],
  ]);
});

test('the playlist of a file is complete, and its target duration covers the longest segment', () => {
  const playlist = mediaPlaylist([segment(0, 0, 3_600), segment(1, 0, 40)]);
  expect(playlist).toContain('#EXT-X-TARGETDURATION:4\n');
  expect(playlist.match(/#EXT-X-MAP/g)).toHaveLength(1);
  expect(playlist).toMatch(/#EXTINF:0.040,\n01.m4s\n#EXT-X-ENDLIST\n$/);
});

test('a rendition without video has no resolution', () => {
  const playlist = masterPlaylist([{ bandwidth: 64_000, width: 0, height: 0, codecs: 'mp4a.40.2' }]);
  expect(playlist).toMatch(/\n#EXT-X-STREAM-INF:BANDWIDTH=64000,CODECS="mp4a.40.2"\n0.m3u8\n$/);
});
