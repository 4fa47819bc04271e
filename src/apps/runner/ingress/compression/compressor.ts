import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { Transform, Writable } from 'node:stream';
import { constants, createBrotliCompress, createGzip } from 'node:zlib';
import { abortResponse, isOver, sendHead } from '../response.ts';
import { brotliQuality, brotliWindowBits, encodersMax, gzipLevel } from './limits.ts';
import { LoadGauge } from './loadGauge.ts';
import { addVary, type Coding, isCompressible, mayGetCoding, preferredCoding } from './rules.ts';

export interface ResponseHead {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
}

/** Each write is flushed, so a stream reaches its client without delay. */
const encoders: Readonly<Record<Coding, () => Transform>> = {
  gzip: () => createGzip({ level: gzipLevel, flush: constants.Z_SYNC_FLUSH }),
  br: () =>
    createBrotliCompress({
      flush: constants.BROTLI_OPERATION_FLUSH,
      params: { [constants.BROTLI_PARAM_QUALITY]: brotliQuality, [constants.BROTLI_PARAM_LGWIN]: brotliWindowBits },
    }),
};

/** Compresses the responses of one ingress, as far as its load allows. */
export class Compressor {
  readonly #load = new LoadGauge();
  #encoders = 0;

  /** Returns the coding for a response; undefined if it is sent as it is. Adds `Vary` to `headers` where that is due. */
  negotiate(request: IncomingMessage, status: number, headers: IncomingHttpHeaders): Coding | undefined {
    // A 304 does not show its type. If it has `Vary`, that replaces the one in a cache.
    const varies = status === 304 ? headers.vary !== undefined : isCompressible(status, headers);
    if (!varies) return undefined;
    addVary(headers);

    const hasWholeBody = status !== 304 && status !== 206;
    const isPossible = hasWholeBody && mayGetCoding(request) && this.#encoders < encodersMax && !this.#load.isBusy();

    return isPossible ? preferredCoding(request) : undefined;
  }

  /**
   * Sends the head, and returns the stream for the body: an encoder, or the response itself if none is free. The ETag
   * stays as it is, because clients send it back in conditional uploads.
   */
  begin(response: ServerResponse, { status, headers }: ResponseHead, coding: Coding): Writable {
    if (this.#encoders >= encodersMax || isOver(response)) {
      sendHead(response, status, headers);
      return response;
    }

    // Ranges count the bytes of the resource, not the compressed ones.
    const { 'content-length': _length, 'accept-ranges': _ranges, ...others } = headers;
    sendHead(response, status, { ...others, 'content-encoding': coding });

    const encoder = encoders[coding]();
    this.#encoders++;
    encoder.on('close', () => this.#encoders--);
    encoder.on('error', () => abortResponse(response));
    response.on('close', () => encoder.destroy());

    encoder.pipe(response);
    return encoder;
  }
}
