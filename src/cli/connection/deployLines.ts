import type { Writable } from 'node:stream';
import { refusalIn } from '../../management/httpApi/client/index.ts';
import type { DeployLine } from '../../management/httpApi/index.ts';
import { Exit } from '../core/exit.ts';
import { heartbeatMsMax } from '../core/limits.ts';
import { answeringPeer, openAdvice, openCode } from './changeRequest.ts';
import { deployKeyIn } from './deployKey.ts';
import type { PeerFlags } from './httpClient.ts';
import { fetchPeer } from './peerLogin.ts';

/** A body and its type. */
export interface Form {
  readonly body: Uint8Array<ArrayBuffer>;
  readonly type: string;
}

export type Begun = Extract<DeployLine, { readonly kind: 'begun' }>;

interface FollowOptions {
  /** Called when a command accepts input or an operation has begun, with the URL of its peer. */
  readonly begun?: (line: Begun, url: string) => void;
  readonly output?: Writable;
  /** Breaks the response off. */
  readonly stopped?: AbortSignal;
  /** The advice if the response breaks off. Missing: the change may have been made. */
  readonly afterBreak?: string;
}

/** Sends a request that may take minutes, and prints the output in its response. Returns the last line. */
export async function followLines(
  path: string,
  method: 'PUT' | 'POST',
  flags: PeerFlags,
  form: Form | undefined,
  { begun, output = process.stdout, stopped, afterBreak }: FollowOptions,
): Promise<Extract<DeployLine, { readonly kind: 'release' | 'exit' | 'error' }>> {
  const { response, url } = await sendOnce(path, method, flags, form);
  if (!response.ok) throw new Exit(response.status === 400 ? 2 : 1, await refusalIn(response));

  for await (const line of linesOf(response, heartbeatMsMax, stopped)) {
    stopped?.throwIfAborted();

    if (line.kind === 'text') process.stdout.write(line.text);
    else if (line.kind === 'output')
      await write(line.isError ? process.stderr : output, Buffer.from(line.bytes, 'base64'));
    else if (line.kind === 'begun') begun?.(line, url);
    else if (line.kind !== 'stream') return line;
  }

  stopped?.throwIfAborted();
  throw afterBreak === undefined
    ? new Exit(openCode, `The peer stopped before it was done. ${openAdvice}.`)
    : new Exit(1, `The peer stopped before it was done: ${afterBreak}.`);
}

function write(stream: Writable, bytes: Buffer): Promise<unknown> {
  return new Promise((resolve) => stream.write(bytes, resolve));
}

/** Yields the lines until the response ends or breaks, or its heartbeats stop for `silentMsMax`. */
export async function* linesOf(
  response: Response,
  silentMsMax = heartbeatMsMax,
  stopped?: AbortSignal,
): AsyncGenerator<DeployLine> {
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  const cancel = (): void => void reader.cancel().catch(() => undefined);
  let timeout: NodeJS.Timeout | undefined;
  let rest = '';
  stopped?.addEventListener('abort', cancel);

  try {
    for (;;) {
      const { value } = await reader.read().catch(() => ({ value: undefined }));
      if (value === undefined) return;

      const texts = (rest + value).split('\n');
      rest = texts.pop() ?? '';

      const lines = texts.map((text) => JSON.parse(text) as DeployLine);
      // Peers of version 0.3 send no heartbeats.
      if (lines.some((line) => line.kind === 'text' && line.text === '')) timeout ??= setTimeout(cancel, silentMsMax);
      yield* lines;
      timeout?.refresh();
    }
  } finally {
    clearTimeout(timeout);
    cancel();
  }
}

/** Sends a request once, because a peer may have acted on it although its response is missing. */
export async function sendOnce(
  path: string,
  method: 'PUT' | 'POST',
  flags: PeerFlags,
  form: Form | undefined,
): Promise<{ readonly response: Response; readonly url: string }> {
  const { url } = await answeringPeer(flags);
  const headers = { ...deployKeyIn(flags.data), ...(form && { 'content-type': form.type }) };

  try {
    return { response: await fetchPeer(url + path, { method, headers, ...(form && { body: form.body }) }), url };
  } catch {
    throw new Exit(openCode, `The peer has not answered. ${openAdvice}.`);
  }
}
