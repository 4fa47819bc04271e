import { unescape as decode } from 'node:querystring';
import { version } from '../../../management/httpApi/index.ts';
import { callMsMax, refusalTextMax, retryAfterMsMax } from './limits.ts';

/** A POST, or without a body a GET. A login in the URL is sent by basic authentication. */
export interface Call {
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

export interface CallFailure {
  /** It never contains the URL, which is a secret. */
  readonly reason: string;
  /** The start of the response. It may repeat the URL in some form, so only operators get it. */
  readonly explanation?: string;
  /** The receiver refuses this message, and may accept another one. */
  readonly isAboutBody?: boolean;
  readonly retryAfterMs?: number;
}

const bodyStatuses: readonly number[] = [400, 413, 422];

/** Returns undefined if the receiver has accepted the call. */
export async function send({ url, headers, body }: Call, stopping?: AbortSignal): Promise<CallFailure | undefined> {
  const target = new URL(url);
  const login = Buffer.from(`${decode(target.username)}:${decode(target.password)}`).toString('base64');
  const hasLogin = target.username !== '' || target.password !== '';
  target.username = '';
  target.password = '';

  const aborter = new AbortController();
  const abort = (): void => aborter.abort();
  const timer = setTimeout(abort, callMsMax).unref();
  stopping?.addEventListener('abort', abort);

  try {
    const response = await fetch(target, {
      ...(body !== undefined && { method: 'POST', body }),
      headers: { 'user-agent': `selfman/${version}`, ...headers, ...(hasLogin && { authorization: `Basic ${login}` }) },
      redirect: 'manual',
      signal: aborter.signal,
    });
    if (!response.ok) return await refusalIn(response, url);

    await response.body?.cancel();
    return undefined;
  } catch (error) {
    if (aborter.signal.aborted) return { reason: `it did not answer within ${callMsMax / 1_000} s` };

    const { code, message } = ((error as Error).cause as NodeJS.ErrnoException | undefined) ?? {};
    if (message === 'bad port') return { reason: 'its port is one that browsers and Node.js block. Use another one' };
    return { reason: `it cannot be reached (${code ?? 'no connection'})` };
  } finally {
    clearTimeout(timer);
    stopping?.removeEventListener('abort', abort);
  }
}

export function textOfFailure({ reason, explanation }: CallFailure): string {
  return explanation ? `${reason} (${explanation})` : reason;
}

async function refusalIn({ status, headers, body }: Response, url: string): Promise<CallFailure> {
  const reader = body?.getReader();
  const start = (await reader?.read())?.value?.subarray(0, refusalTextMax);
  await reader?.cancel();

  const explanation = new TextDecoder()
    .decode(start)
    .replace(/\w{4,}/g, (word) => (url.includes(word) ? '…' : word))
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim();

  return {
    reason: `it answered with status ${status}`,
    explanation,
    isAboutBody: bodyStatuses.includes(status),
    retryAfterMs: Math.min(retryAfterMsMax, Number(headers.get('retry-after')) * 1_000 || 0),
  };
}
