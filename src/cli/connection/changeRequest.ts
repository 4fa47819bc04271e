import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { refusalIn } from '../../management/httpApi/client/index.ts';
import {
  changeIdBytes,
  changeIdHeader,
  mustWaitFor,
  mustWaitStatus,
  type StatusReport,
} from '../../management/httpApi/index.ts';
import { Exit } from '../core/exit.ts';
import { setInterruptNote } from '../core/interruptNote.ts';
import { changeRetryMs, workMsMax } from '../core/limits.ts';
import { deployKeyIn } from './deployKey.ts';
import { fetchFirst, fetchJson, lastAnswering, type PeerFlags } from './httpClient.ts';
import { majorityAdvice } from './silence.ts';

export interface ChangeRequest {
  readonly method?: 'POST' | 'PUT' | 'DELETE';
  readonly body?: string | undefined;
  /** Whether it goes on waiting for another operation. Missing: without an end. */
  mayWait?(waitedMs: number): boolean | Promise<boolean>;
}

/** The exit code and the advice of a command whose change may or may not have been made. */
export const openCode = 3;
export const openAdvice = 'The outcome is open: selfman operations and selfman apps show whether the change was made';

/**
 * Sends a change, and returns the JSON of its response. While another operation has the claim on the application, it
 * says so and waits. A request without a response goes to no other peer, because it may have been executed.
 */
export async function sendChange<T>(path: string, flags: PeerFlags, request: ChangeRequest = {}): Promise<T> {
  const { method = 'POST', body, mayWait = () => true } = request;
  const bytes = body === undefined ? undefined : new TextEncoder().encode(body);
  const beganMs = performance.now();
  const id = randomBytes(changeIdBytes).toString('hex');

  for (let said: string | undefined; ; await pause(changeRetryMs)) {
    const { url, status } = await answeringPeer(flags);
    const headers = { ...deployKeyIn(flags.data), prefer: 'wait=0', [changeIdHeader]: id };

    setInterruptNote(`${openAdvice}.`);
    const response = await fetchFirst([url], path, method, bytes, headers, workMsMax);
    const text = response?.ok ? await response.text().catch(() => undefined) : response && (await refusalIn(response));
    if (response === undefined || text === undefined)
      throw new Exit(openCode, [`The peer has not answered. ${openAdvice}.`, ...majorityAdvice(status)].join('\n'));

    setInterruptNote(
      response.ok ? 'The change is made. selfman operations shows what goes on.' : 'Nothing has changed.',
    );
    if (response.ok) return JSON.parse(text) as T;

    const mustWait = response.status === mustWaitStatus && (await mayWait(performance.now() - beganMs));
    if (!mustWait) throw new Exit(response.status === 400 ? 2 : response.status === 504 ? openCode : 1, text);

    if (text !== said) console.log(`Waiting for ${text.split(mustWaitFor)[1]!.replace(/\.\s*$/, '')}`);
    said = text;
  }
}

/** Throws if no peer answers. */
export async function answeringPeer(
  flags: PeerFlags,
): Promise<{ readonly url: string; readonly status: StatusReport }> {
  const status = await fetchJson<StatusReport>('/status', flags);

  return { url: lastAnswering()!, status };
}
