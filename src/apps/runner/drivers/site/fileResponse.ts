import type { FileHandle } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { parseAccept } from 'hono/utils/accept';
import { COMPRESSIBLE_CONTENT_TYPE_REGEX as compressible } from 'hono/utils/compress';
import { getMimeType, mimes } from 'hono/utils/mime';
import { compressedBytesMin } from './limits.ts';

/** An open file. It can be sent even if it is removed meanwhile. */
export interface FoundFile {
  readonly file: FileHandle;
  readonly name: string;
  readonly bytes: number;
  /** Differs between releases with different files. Modification times are the same in all releases. */
  readonly etag: string;
}

/** The first and the last requested byte. */
interface Range {
  readonly start: number;
  readonly end: number;
}

/** Sends a file, or the requested range of it. */
export async function send(found: FoundFile, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { bytes, etag } = found;
  // Clients revalidate each time, so they see a new release at once.
  const headers = { etag, 'cache-control': 'no-cache', ...typeOf(found) };
  const { 'if-match': required, 'if-none-match': known } = request.headers;

  if (required !== undefined && required !== '*' && !required.split(/\s*,\s*/).includes(etag)) {
    response.writeHead(412).end();
    return;
  }

  // The client may list several ETags, and that of a compressed response is weak.
  if (known === '*' || known?.includes(etag)) {
    response.writeHead(304, headers).end();
    return;
  }

  const range = rangeOf(request.headers, found);
  if (range === undefined) return sendWhole(found, 200, headers, request, response);
  if (range.start >= bytes) {
    response.writeHead(416, { 'content-range': `bytes */${bytes}` }).end();
    return;
  }

  response.writeHead(206, {
    ...headers,
    'content-range': `bytes ${range.start}-${range.end}/${bytes}`,
    'content-length': range.end - range.start + 1,
  });

  if (request.method === 'HEAD') {
    response.end();
    return;
  }

  await pipeline(found.file.createReadStream(range), response);
}

/** Sends a 404 response, with the site's own page if it has one. */
export async function sendMissing(page: FoundFile | undefined, request: IncomingMessage, response: ServerResponse) {
  if (page === undefined) {
    response.writeHead(404).end('There is no such page.\n');
    return;
  }
  await sendWhole(page, 404, typeOf(page), request, response);
}

/** Browsers refuse subtitles and modules of an unknown type, and hono lacks these. */
const mediaTypes = {
  ...mimes,
  cjs: 'text/javascript; charset=utf-8',
  m3u8: 'application/vnd.apple.mpegurl',
  m4a: 'audio/mp4',
  md: 'text/markdown; charset=utf-8',
  vtt: 'text/vtt; charset=utf-8',
  wav: 'audio/wav',
};

function typeOf({ name }: FoundFile): { readonly 'content-type'?: string } {
  const type = getMimeType(name, mediaTypes);
  return type === undefined ? {} : { 'content-type': type };
}

type Headers = Readonly<Record<string, string>>;

/** Sends a whole file, and compresses text if the client accepts that. */
async function sendWhole(
  { file, bytes, etag }: FoundFile,
  status: number,
  headers: Headers,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const isText = bytes >= compressedBytesMin && compressible.test(headers['content-type'] ?? '');
  const isCompressed = isText && takesGzip(request);
  response.writeHead(status, {
    ...headers,
    ...(isText && { vary: 'accept-encoding' }),
    // Ranges are parts of the file, not of the compressed bytes.
    ...(isCompressed
      ? { 'content-encoding': 'gzip', etag: `W/${etag}` }
      : { 'accept-ranges': 'bytes', 'content-length': bytes }),
  });

  if (request.method === 'HEAD' || bytes === 0) {
    response.end();
    return;
  }

  if (isCompressed) await pipeline(file.createReadStream(), createGzip(), response);
  else await pipeline(file.createReadStream({ end: bytes - 1 }), response);
}

function takesGzip({ headers }: IncomingMessage): boolean {
  const accepted = parseAccept(String(headers['accept-encoding'] ?? ''));
  const found = accepted.find(({ type }) => type === 'gzip') ?? accepted.find(({ type }) => type === '*');
  return found !== undefined && found.q > 0;
}

/** Undefined means the whole file. That also applies to an invalid range, and to several ranges (RFC 9110, 14.2). */
function rangeOf(headers: IncomingMessage['headers'], { bytes, etag }: FoundFile): Range | undefined {
  const [, first = '', last = ''] = /^bytes=(\d*)-(\d*)$/.exec(headers.range ?? '') ?? [];
  // The part that the client has may be from another release.
  if ((headers['if-range'] ?? etag) !== etag || (first === '' && last === '')) return undefined;
  if (first === '') return { start: Math.max(0, bytes - Number(last)), end: bytes - 1 };
  const end = last === '' ? bytes - 1 : Math.min(Number(last), bytes - 1);
  return last !== '' && Number(last) < Number(first) ? undefined : { start: Number(first), end };
}
