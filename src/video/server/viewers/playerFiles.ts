import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { hashOf } from '../media/media.ts';

const folder = new URL('../../../web/player/', import.meta.url);
const script = 'text/javascript; charset=utf-8';

/** The files under `/.tv/`, with their paths in the build and their types. The page has the empty name. */
const sources = new Map([
  ['', ['index.html', 'text/html; charset=utf-8']],
  ['page.css', ['page.css', 'text/css; charset=utf-8']],
  ['player.js', ['bundle/player.js', script]],
  ['hls.js', ['bundle/hls.js', script]],
] as [string, [path: string, type: string]][]);

export interface PlayerFile {
  readonly type: string;
  readonly plain: Buffer;
  readonly gzipped: Buffer;
  readonly etag: string;
}

const loaded = new Map<string, PlayerFile>();

/** Returns undefined if the player has no such file. */
export function playerFile(name: string): PlayerFile | undefined {
  const source = sources.get(name);
  if (source === undefined || loaded.has(name)) return loaded.get(name);
  const plain = readFileSync(new URL(source[0], folder));
  loaded.set(name, { type: source[1], plain, gzipped: gzipSync(plain), etag: `W/"${hashOf(plain).slice(0, 16)}"` });
  return loaded.get(name);
}

/** Returns the content security policy of the page. `origins`: those of this peer and of its mirrors. */
export function pagePolicy(origins: readonly string[]): string {
  // A source cannot name an IPv6 address, so its scheme stands for it.
  const sources = origins.map((origin) => (origin.includes('[') ? origin.replace(/\/\/.*/, '') : origin));
  const connections = new Set(sources.flatMap((source) => [source, source.replace(/^http/, 'ws')]));
  return [
    ...["default-src 'none'", "script-src 'self'", "style-src 'self'", 'img-src data:', "media-src 'self' blob:"],
    ...['worker-src blob:', ["connect-src 'self'", ...connections].join(' '), "base-uri 'none'", "form-action 'none'"],
  ].join('; ');
}
