import type { FileHandle } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { getMimeType, mimes } from 'hono/utils/mime';
import type { Compressor } from '../../ingress/index.ts';

/** An open file. It can be sent even if it is removed meanwhile. */
export interface FoundFile {
  readonly file: FileHandle;
  readonly name: string;
  readonly bytes: number;
  /** Differs between releases with different files. Modification times are the same in all releases. */
  readonly etag: string;
}

export interface FileExchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** Missing if the response must stay as it is. */
  readonly compressor: Compressor | undefined;
}

/** The first and the last requested byte. */
interface Range {
  readonly start: number;
  readonly end: number;
}

/** Sends a file, or the requested range of it. */
export async function send(found: FoundFile, exchange: FileExchange): Promise<void> {
  const { request, response, compressor } = exchange;
  const { bytes, etag } = found;
  // Clients revalidate each time, so they see a new release at once.
  const headers = { etag, 'cache-control': 'no-cache', ...typeOf(found) };
  const { 'if-match': required, 'if-none-match': known } = request.headers;

  if (required !== undefined && required !== '*' && !required.split(/\s*,\s*/).includes(etag)) {
    response.writeHead(412).end();
    return;
  }

  // The client may list several ETags, and a proxy may have made them weak.
  if (known === '*' || known?.includes(etag)) {
    compressor?.negotiate(request, 304, headers);
    response.writeHead(304, headers).end();
    return;
  }

  const range = rangeOf(request.headers, found);
  if (range === undefined) return sendWhole(found, 200, headers, exchange);
  if (range.start >= bytes) {
    response.writeHead(416, { 'content-range': `bytes */${bytes}` }).end();
    return;
  }

  compressor?.negotiate(request, 206, headers);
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
export async function sendMissing(page: FoundFile | undefined, exchange: FileExchange) {
  if (page === undefined) {
    exchange.response.writeHead(404).end('There is no such page.\n');
    return;
  }
  await sendWhole(page, 404, typeOf(page), exchange);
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

async function sendWhole(
  { file, bytes }: FoundFile,
  status: number,
  common: Headers,
  { request, response, compressor }: FileExchange,
): Promise<void> {
  const headers = { ...common, 'accept-ranges': 'bytes', 'content-length': String(bytes) };
  const coding = compressor?.negotiate(request, status, headers);
  const body =
    coding === undefined
      ? response.writeHead(status, headers)
      : compressor!.begin(response, { status, headers }, coding);

  if (request.method === 'HEAD' || bytes === 0) body.end();
  else await pipeline(file.createReadStream({ end: bytes - 1 }), body);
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
