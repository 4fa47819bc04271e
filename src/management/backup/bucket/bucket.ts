import { hash } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { Dispatcher } from 'undici';
import { assert } from '../../../foundation/base/index.ts';
import { locationOf, type RepositoryLocation } from '../index.ts';
import { bucketConnections } from './connections.ts';
import { attemptsMax, reasonLengthMax, retryMs, signatureSkewMs, xmlBytesMax } from './limits.ts';
import { AwsV4Signer } from './signer.ts';
import { textIn } from './xml.ts';

export interface BucketRequest {
  readonly method: 'GET' | 'PUT' | 'DELETE';
  /** An object, by its path within the repository. Missing: the bucket itself. */
  readonly name?: string;
  readonly query?: Readonly<Record<string, string | undefined>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Buffer;
}

export type BucketResponse = Dispatcher.ResponseData;

/** A failure of a request. The message is a clause without a full stop, and has no secret. */
export class BucketError extends Error {
  /** The status of HTTP; undefined without a response. */
  readonly status: number | undefined;

  constructor(message: string, status?: number) {
    super(message);
    this.status = status;
  }
}

/** Whether the bucket has understood a request, and declined it. */
export function isRefusal(error: unknown): error is BucketError {
  return error instanceof BucketError && error.status !== undefined && !isTransient(error.status);
}

/** Signed requests to the bucket of a repository. They reject with a `BucketError`, or with the reason of the signal. */
export class Bucket {
  /** The path of the repository in the bucket: empty, or with a slash at its end. */
  readonly prefix: string;
  readonly #url: string;
  readonly #login: NonNullable<RepositoryLocation['login']>;
  readonly #signal: AbortSignal | undefined;
  #region: string | undefined;
  /** The date of the last response, and the lead of that clock over the local one. */
  #dateMs = Number.NaN;
  #leadMs = 0;

  constructor(address: string, signal?: AbortSignal) {
    const location = locationOf(address);
    assert(location?.login !== undefined, 'the address of a bucket was checked');

    const [scheme, , host, bucket, ...path] = location.name.slice('s3:'.length).split('/');
    this.prefix = path.map((part) => `${part}/`).join('');
    this.#url = `${scheme}//${host}/${bucket}`;
    this.#login = location.login;
    this.#region = location.login.region;
    this.#signal = signal;
  }

  /** The time of the last response on the clock of the bucket, in milliseconds since 1970. */
  get dateMs(): number {
    if (Number.isNaN(this.#dateMs)) throw new BucketError('the bucket does not tell its time');
    return this.#dateMs;
  }

  /** Returns a successful response, whose body the caller must consume. */
  async open(request: BucketRequest): Promise<BucketResponse> {
    for (let attempts = 1; ; attempts++) {
      const region = this.#region;
      const leadMs = this.#leadMs;

      try {
        return await this.#attempt(request);
      } catch (error) {
        const isMissigned = region !== this.#region || Math.abs(leadMs - this.#leadMs) > signatureSkewMs;
        this.#signal?.throwIfAborted();
        if (attempts === attemptsMax || (isRefusal(error) && !isMissigned)) throw error;
      }

      await pause(attempts * retryMs, undefined, { signal: this.#signal });
    }
  }

  async read(request: BucketRequest, bytesMax = xmlBytesMax): Promise<Buffer> {
    return bodyOf(await this.open(request), bytesMax);
  }

  /** Returns the id of the new version; undefined if the bucket keeps no versions. */
  async write(name: string, body: Buffer): Promise<string | undefined> {
    const response = await this.open({ method: 'PUT', name, body });
    await bodyOf(response, xmlBytesMax);

    const version = response.headers['x-amz-version-id'];
    return typeof version === 'string' && version !== 'null' ? version : undefined;
  }

  async #attempt(request: BucketRequest): Promise<BucketResponse> {
    const response = await this.#send(request).catch((error: Error) => {
      throw new BucketError(`the bucket does not answer: ${error.message}`);
    });

    this.#dateMs = Date.parse(String(response.headers['date']));
    this.#leadMs = this.#dateMs - Date.now() || 0;
    if (response.statusCode < 300) return response;

    const xml = String(await bodyOf(response, xmlBytesMax));
    const region = response.headers['x-amz-bucket-region'] ?? textIn(xml, 'Region');
    if (typeof region === 'string' && /^[\w-]{1,64}$/.test(region)) this.#region = region;

    const reason = textIn(xml, 'Message') ?? textIn(xml, 'Code') ?? 'no reason';
    const shown = reason.slice(0, reasonLengthMax).replace(/\p{C}|\.$/gu, '');
    throw new BucketError(`the bucket answers ${response.statusCode} (${shown})`, response.statusCode);
  }

  async #send({ method, name, query = {}, headers, body }: BucketRequest): Promise<BucketResponse> {
    const pairs = Object.entries(query).flatMap(([key, value]) =>
      value === undefined ? [] : `${key}=${encodeURIComponent(value)}`,
    );
    const checksums = {
      'x-amz-content-sha256': hash('sha256', body ?? ''),
      ...(body && { 'content-md5': hash('md5', body, 'base64') }),
    };

    const { url, headers: signed } = await new AwsV4Signer({
      method,
      url: `${this.#url}/${name === undefined ? '' : this.prefix + name}?${pairs.join('&')}`,
      headers: { ...headers, ...checksums },
      accessKeyId: this.#login.key,
      secretAccessKey: this.#login.secret,
      service: 's3',
      ...(this.#region !== undefined && { region: this.#region }),
      datetime: new Date(Date.now() + this.#leadMs).toISOString().replace(/[:-]|\.\d{3}/g, ''),
    }).sign();

    return (await bucketConnections()).request({
      origin: url.origin,
      path: url.pathname + url.search,
      method,
      headers: Object.fromEntries(signed),
      body: body ?? null,
      signal: this.#signal ?? null,
    });
  }
}

/** 501 says that the bucket lacks a feature. */
function isTransient(status: number): boolean {
  return status === 408 || status === 429 || (status >= 500 && status !== 501);
}

async function bodyOf({ body }: BucketResponse, bytesMax: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;

  try {
    for await (const chunk of body) {
      bytes += chunk.length;
      if (bytes > bytesMax) throw new Error(`it has more than ${bytesMax} bytes`);
      chunks.push(chunk);
    }
  } catch (error) {
    throw new BucketError(`a response of the bucket cannot be read: ${(error as Error).message}`);
  }

  return Buffer.concat(chunks);
}
