import { unescape as decode } from 'node:querystring';
import { mailAccessOf } from '../../../management/autopilot/index.ts';
import { version } from '../../../management/httpApi/index.ts';
import { type CallFailure, explanationOf } from './callFailure.ts';
import { callMsMax, refusalTextMax, retryAfterMsMax } from './limits.ts';

/** A POST, without a body a GET, or with the URL of an SMTP server a mail. */
export interface Call {
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly subject?: string;
  readonly body?: string;
}

const bodyStatuses: readonly number[] = [400, 413, 422];

/** Returns undefined if the receiver has accepted the call. */
export async function send(call: Call, stopping?: AbortSignal): Promise<CallFailure | undefined> {
  const { url, subject = '', body: text = '' } = call;
  const access = mailAccessOf(url);
  if (access === undefined) return sendRequest(call, stopping);

  // The library is loaded with the first mail. That needs a free file descriptor.
  const mail = await import('./mail.ts').catch(() => undefined);
  return mail ? mail.sendMail(access, { subject, text }, stopping) : { reason: 'the code for mails cannot be loaded' };
}

/** A login in the URL is sent by basic authentication. */
async function sendRequest({ url, headers, body }: Call, stopping?: AbortSignal): Promise<CallFailure | undefined> {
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

async function refusalIn({ status, headers, body }: Response, url: string): Promise<CallFailure> {
  const reader = body?.getReader();
  const start = (await reader?.read())?.value?.subarray(0, refusalTextMax);
  await reader?.cancel();

  return {
    reason: `it answered with status ${status}`,
    explanation: explanationOf(new TextDecoder().decode(start), url),
    isAboutBody: bodyStatuses.includes(status),
    retryAfterMs: Math.min(retryAfterMsMax, Number(headers.get('retry-after')) * 1_000 || 0),
  };
}
