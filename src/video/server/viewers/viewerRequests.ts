import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { viewerPathPrefix } from '../../../apps/runner/index.ts';
import { type Bytes, encode } from '../../../foundation/base/index.ts';
import {
  announcementPage,
  announcementsPerPage,
  masterPlaylist,
  mediaPlaylist,
  streamPaths,
} from '../../stream/index.ts';
import type { Media } from '../media/media.ts';
import type { ServedStream, Visitor } from '../servedStream.ts';
import { isLoopbackUrl } from './addresses.ts';
import { rangeIn } from './byteRange.ts';
import { type PlayerFile, pagePolicy, playerFile } from './playerFiles.ts';

interface Reply {
  readonly status: number;
  readonly headers: OutgoingHttpHeaders;
  readonly body: Bytes;
}

/** Pages of any origin may embed the player. No response depends on a cookie. */
const everywhere = {
  'access-control-allow-origin': '*',
  'access-control-expose-headers': 'content-range, retry-after',
  'cross-origin-resource-policy': 'cross-origin',
  'x-content-type-options': 'nosniff',
  'cache-control': 'no-cache',
};
/** The URL of a private stream is a secret. */
const confidential = {
  'cache-control': 'private, no-store',
  'referrer-policy': 'no-referrer',
  'x-robots-tag': 'noindex',
};
const methods = 'GET, HEAD, OPTIONS';
const preflight = {
  'access-control-allow-methods': methods,
  'access-control-allow-headers': 'range',
  'access-control-max-age': '86400',
};
const playlistType = 'application/vnd.apple.mpegurl';
const nothing = new Uint8Array();
const notFound = refusal(404, 'The stream has no such resource.');
const noLink = refusal(403, 'This stream is private, and your link is missing, invalid or expired. Ask for a new one.');
const overBudget = refusal(503, 'This peer is at its limit for video. Try again later.');

/** Splits `/.tv/NAME~TOKEN/RESOURCE?QUERY`. Nothing is decoded, because no valid name needs an escape. */
export function targetOf({ url = '' }: IncomingMessage): {
  name: string;
  token: string;
  resource: string;
  query: string;
} {
  const rest = url.startsWith(viewerPathPrefix) ? url.slice(viewerPathPrefix.length) : '';
  const [, name = '', token = '', resource = '', query = ''] =
    /^([^/?~]*)~?([^/?]*)\/?([^?]*)\??(.*)$/s.exec(rest) ?? [];
  return { name, token, resource, query };
}

/** Serves the player and the streams over HTTP. */
export class ViewerRequests {
  readonly #find: (name: string) => ServedStream | undefined;
  /** The playlists of files, which are long and never change. By the list of their announcements. */
  readonly #playlists = new WeakMap<object, Reply>();

  constructor(find: (name: string) => ServedStream | undefined) {
    this.#find = find;
  }

  serve(request: IncomingMessage, response: ServerResponse): void {
    this.#replyTo(request)
      .catch(() => refusal(503, 'The peer cannot read the video now.'))
      .then(({ status, headers, body }) => {
        const length = status === 204 || status === 304 ? {} : { 'content-length': body.length };
        const privacy = targetOf(request).token === '' ? {} : confidential;
        response.writeHead(status, { ...everywhere, ...headers, ...privacy, ...length }).end(body);
      });
  }

  async #replyTo(request: IncomingMessage): Promise<Reply> {
    const { method } = request;
    if (method === 'OPTIONS') return { status: 204, headers: preflight, body: nothing };
    if (method !== 'GET' && method !== 'HEAD') return refusal(405, 'Use GET.', { allow: methods });

    const { name, token, resource, query } = targetOf(request);
    const file = name !== '' && resource === '' ? playerFile(name) : undefined;
    if (file !== undefined) return fileReply(request, file);

    const stream = this.#find(name);
    if (stream === undefined) return refusal(404, 'There is no such stream, or it has stopped.');
    if (!stream.admits(stream.grantOf(token))) return noLink;
    if (resource === '') return pageReply(request, stream);
    if (resource === streamPaths.status) return statusReply(request, stream);

    const reply = await this.#resourceOf(stream, resource, query, request);
    const bytes = method === 'HEAD' ? 0 : reply.body.length;
    if (reply.status < 300 && stream.egress.take(bytes, 'response')) return reply;

    const refused = reply.status < 300 ? overBudget : reply;
    if (method !== 'HEAD') stream.egress.count(refused.body.length);
    return refused;
  }

  async #resourceOf(stream: ServedStream, resource: string, query: string, request: IncomingMessage): Promise<Reply> {
    const { media } = stream;
    const isEnded = stream.status.phase === 'ended';
    if (media.renditions.length === 0)
      return refusal(503, isEnded && stream.isLive ? 'The stream has ended.' : 'The stream has not begun yet.');
    if (resource === streamPaths.info || resource === streamPaths.master) {
      if (stream.isFull) return refusal(503, 'The stream has too many viewers. Try again later.');
      const info = stream.infoFor(visitorOf(request));
      if (info.renditions.length === 0) return refusal(503, 'The recording is not ready yet.');

      return resource === streamPaths.info
        ? content('application/json', JSON.stringify(info))
        : content(playlistType, masterPlaylist(info.renditions));
    }

    const captions = stream.captionsAt(resource);
    if (captions !== undefined) return content('text/vtt; charset=utf-8', captions);

    const [, hash] = /^([0-9a-f]{64})\.(?:mp4|m4s)$/.exec(resource) ?? [];
    if (hash !== undefined) return segmentReply(await stream.read(hash), request.headers.range);

    const [, rendition, kind] = /^(\d)\.(m3u8|announcements)$/.exec(resource) ?? [];
    if (!(Number(rendition) < media.renditions.length)) return notFound;
    if (kind === 'm3u8') return this.#playlistOf(media, Number(rendition), isEnded);

    const from = new URLSearchParams(query).get('from') ?? '0';
    if (!/^\d{1,15}$/.test(from)) return refusal(400, 'Invalid from. Use a sequence number.');

    const all = media.playlist(Number(rendition));
    const at = Math.max(0, Number(from) - (all[0]?.sequence ?? 0));
    const page = all.slice(at, at + announcementsPerPage).map(({ signed }) => signed);
    return content('application/octet-stream', encode(announcementPage, page));
  }

  #playlistOf(media: Media, rendition: number, isEnded: boolean): Reply {
    const all = media.playlist(rendition);
    if (media.segments === 0)
      return content(
        playlistType,
        mediaPlaylist(all, (ms) => new Date(ms).toISOString(), isEnded),
      );

    const reply = this.#playlists.get(all) ?? content(playlistType, mediaPlaylist(all));
    this.#playlists.set(all, reply);
    return reply;
  }
}

export function visitorOf(request: IncomingMessage): Visitor {
  // The ingress has replaced this header.
  const address = String(request.headers['x-forwarded-for']);
  return { isLocal: isLoopbackUrl(originOf(request)), address, token: targetOf(request).token };
}

/** Returns the origin that the client requested; empty if its host is invalid. The ingress has set these headers. */
function originOf({ headers }: IncomingMessage): string {
  const host = String(headers['x-forwarded-host'] ?? '');
  return /^[\w.:[\]-]{1,260}$/.test(host) ? `${headers['x-forwarded-proto']}://${host}` : '';
}

function content(type: string, body: Bytes | string, headers: OutgoingHttpHeaders = {}): Reply {
  return {
    status: 200,
    headers: { 'content-type': type, ...headers },
    body: typeof body === 'string' ? Buffer.from(body) : body,
  };
}

function refusal(status: number, text: string, headers: OutgoingHttpHeaders = {}): Reply {
  const all = { 'cache-control': 'no-store', ...(status === 503 && { 'retry-after': '2' }), ...headers };
  return { ...content('text/plain; charset=utf-8', `${text}\n`, all), status };
}

function fileReply({ headers }: IncomingMessage, { type, plain, gzipped, etag }: PlayerFile): Reply {
  const common = { etag, vary: 'accept-encoding' };
  if (headers['if-none-match'] === etag) return { status: 304, headers: common, body: nothing };
  const isGzipped = /\bgzip\b(?!\s*;\s*q=0(\.0*)?\s*(,|$))/.test(String(headers['accept-encoding']));
  return isGzipped ? content(type, gzipped, { ...common, 'content-encoding': 'gzip' }) : content(type, plain, common);
}

function statusReply(request: IncomingMessage, stream: ServedStream): Reply {
  const { mirrors } = stream.infoFor(visitorOf(request));
  return content('application/json', JSON.stringify({ ...stream.status, mirrors }), { 'cache-control': 'no-store' });
}

function pageReply(request: IncomingMessage, stream: ServedStream): Reply {
  const own = originOf(request);
  const mirrors = stream.infoFor(visitorOf(request)).mirrors.map((url) => new URL(url).origin);
  const { type, plain } = playerFile('')!;
  return content(type, plain, { 'content-security-policy': pagePolicy([own, ...mirrors].filter(Boolean)) });
}

function segmentReply(found: Awaited<ReturnType<Media['read']>>, header: string | undefined): Reply {
  if (found === 'unknown') return notFound;
  if (found === 'unavailable') return refusal(503, 'No peer with this segment answers now.');

  const headers = { 'cache-control': 'public, max-age=31536000, immutable', 'accept-ranges': 'bytes' };
  const range = rangeIn(header, found.length);
  if (range === undefined) return content('video/mp4', found, headers);
  if (range === 'unsatisfiable') return refusal(416, 'Invalid range.', { 'content-range': `bytes */${found.length}` });

  const part = { ...headers, 'content-range': `bytes ${range.from}-${range.to - 1}/${found.length}` };
  return { ...content('video/mp4', found.subarray(range.from, range.to), part), status: 206 };
}
