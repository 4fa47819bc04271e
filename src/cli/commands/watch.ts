import { once } from 'node:events';
import { refusalIn } from '../../management/httpApi/client/index.ts';
import { candidates, unreachable } from '../connection/httpClient.ts';
import { fetchPeer } from '../connection/peerLogin.ts';
import { noteFailure } from '../connection/silence.ts';
import { Exit } from '../core/exit.ts';
import { watchRestMs } from '../core/limits.ts';

interface WatchFlags {
  readonly http?: string;
  readonly data: string;
  readonly resume?: string;
  readonly locks?: boolean;
}

/** Prints each change as a line of JSON until it is stopped. If a stream ends, it continues at the next peer. */
export async function watch(prefix: string | undefined, flags: WatchFlags): Promise<void> {
  const urls = candidates(flags.http, flags.data);
  const path = `/watch?prefix=${encodeURIComponent(prefix ?? '')}${flags.locks ? '&locks=1' : ''}`;
  let last = flags.resume;
  for (let failures = 0; failures < urls.length;) {
    const url = urls[failures]!;
    const response = await open(url, path, last);
    if (response === undefined) {
      failures++;
      continue;
    }

    if (!response.ok) throw new Exit(response.status === 400 ? 2 : 1, await refusalIn(response));

    failures = 0;
    for await (const { id, event, data } of eventsOf(response)) {
      last = id;
      if (event === '') await print(lineOf({ ...JSON.parse(data), resume: id }));
    }

    urls.push(urls.shift()!);
    await new Promise((resolve) => setTimeout(resolve, watchRestMs));
  }

  throw new Exit(3, unreachable(urls, flags.data));
}

/** Waits while the reader does not read. The peer then waits too, and reports `missed` if its history has moved on. */
async function print(line: string): Promise<void> {
  if (!process.stdout.write(`${line}\n`)) await once(process.stdout, 'drain');
}

/**
 * JSON with all control characters escaped, also those that JSON allows. Otherwise a value in the store could send
 * commands to the terminal.
 */
function lineOf(change: object): string {
  return JSON.stringify(change).replace(/\p{Cc}/gu, (one) => `\\u00${one.charCodeAt(0).toString(16)}`);
}

/** Opens the event stream; undefined if the peer does not answer. */
async function open(url: string, path: string, last: string | undefined): Promise<Response | undefined> {
  try {
    return await fetchPeer(`${url}${path}`, last === undefined ? {} : { headers: { 'last-event-id': last } });
  } catch (error) {
    noteFailure(url, error);
    return undefined;
  }
}

interface ServerSentEvent {
  readonly id: string;
  readonly event: string;
  readonly data: string;
}

/** The events of a stream until it ends or the connection breaks. */
async function* eventsOf({ body }: Response): AsyncGenerator<ServerSentEvent> {
  const decoder = new TextDecoder();
  let rest = '';
  try {
    for await (const chunk of body ?? []) {
      rest += decoder.decode(chunk, { stream: true });
      const events = rest.split('\n\n');
      rest = events.pop()!;
      for (const text of events) yield parsed(text);
    }
  } catch {
    // The peer is gone. The caller continues at another one.
  }
}

function parsed(text: string): ServerSentEvent {
  const fields = new Map(
    text.split('\n').map((line) => [line.slice(0, line.indexOf(': ')), line.slice(line.indexOf(': ') + 2)]),
  );
  return { id: fields.get('id') ?? '', event: fields.get('event') ?? '', data: fields.get('data') ?? '{}' };
}
