import type { Bytes } from '../../foundation/base/index.ts';
import type { HttpRequest } from '../swarm/index.ts';
import { bodyMs, bodyPauseMs, responseMs } from './limits.ts';

/** Sets the time after which the request is given up. */
type Allow = (ms: number) => void;

/** `done` gets the body, or undefined after an error or a timeout. Returns a function that cancels the request. */
export function httpGet(url: string, request: HttpRequest, done: (body: Bytes | undefined) => void): () => void {
  const controller = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isCancelled = false;

  const allow: Allow = (ms) => {
    clearTimeout(timer);
    timer = setTimeout(() => controller.abort(), ms);
  };

  const end = (body?: Bytes): void => {
    clearTimeout(timer);
    if (!isCancelled) done(body);
  };

  get(url, request, controller.signal, allow).then(end, () => end());
  return () => {
    isCancelled = true;
    controller.abort();
  };
}

async function get(url: string, request: HttpRequest, signal: AbortSignal, allow: Allow): Promise<Bytes | undefined> {
  const { range, onProgress } = request;

  // Without `no-store`, Chromium runs the requests for ranges of one file one after the other.
  const ranged = range && ({ headers: { range: `bytes=${range.from}-${range.to - 1}` }, cache: 'no-store' } as const);
  allow(responseMs);
  const response = await fetch(url, { ...ranged, signal });
  if (range !== undefined && response.status === 206)
    return readRange(response, range.to - range.from, allow, onProgress);

  allow(bodyMs);
  const body = new Uint8Array(await response.arrayBuffer());

  // A proxy may ignore the range.
  return response.ok ? body.subarray(range?.from, range?.to) : undefined;
}

/** A slow line may take any time, as long as bytes arrive. Rejects if the body is too long. */
async function readRange(
  response: Response,
  length: number,
  allow: Allow,
  onProgress: HttpRequest['onProgress'],
): Promise<Bytes> {
  const body = new Uint8Array(length);
  const reader = response.body!.getReader();

  for (let received = 0; ;) {
    allow(bodyPauseMs);
    const { value: chunk } = await reader.read();
    if (chunk === undefined) return body.subarray(0, received);

    body.set(chunk, received);
    received += chunk.length;
    onProgress?.(body.subarray(0, received));
  }
}
