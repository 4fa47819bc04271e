import { useEffect, useState } from 'preact/hooks';
import { isLoggedOut, Shared, useIsActive, useShared } from './shared.ts';

export const noAnswer = 'This peer does not answer. It has stopped or cannot be reached.';
const mayHaveChanged = 'A change may still have been applied.';
const timeoutMs = 30_000;
const retryMs = 3_000;

/** The peer has refused a request. The message is its response. */
export class Refusal extends Error {
  readonly status: number;

  constructor(status: number, text: string) {
    super(text.trim());
    this.status = status;
  }
}

/** The last value that was read, and why it may be out of date. */
export interface Loaded<T> {
  readonly value?: T | undefined;
  readonly problem?: string | undefined;
}

/** Counts the changes that this page has made. Each makes the views read again. */
export const changes = new Shared(0);

/** Sends a request to the peer. Paths are relative, because `selfman console` serves the console below a prefix. */
export async function request(path: string, init: RequestInit = {}): Promise<Response> {
  // The address of the page may contain a login, and `fetch` refuses such a URL.
  const url = new URL(path, location.origin + location.pathname);
  const response = await fetch(url, { cache: 'no-store', signal: AbortSignal.timeout(timeoutMs), ...init }).catch(
    () => undefined,
  );
  if (response === undefined) throw new Error(init.method === undefined ? noAnswer : `${noAnswer} ${mayHaveChanged}`);
  if (response.ok) return response;

  const { status, headers } = response;
  if (status === 401) isLoggedOut.set(true);

  const text = await response.text();
  const isFromProxy = text === '' || headers.get('content-type')?.startsWith('text/html');
  throw new Refusal(status, isFromProxy ? `A proxy in front of the peer answered with status ${status}.` : text);
}

export async function readJson<T>(path: string): Promise<T> {
  return (await request(path)).json();
}

export function pathWith(path: string, query: Readonly<Record<string, string | number | undefined>>): string {
  const given = Object.entries(query).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]]));
  return `${path}?${new URLSearchParams(given)}`;
}

/**
 * Calls `load` when `key` changes, after each change, and every `everyMs` while the page is visible. A failure is
 * retried. Nothing is loaded while `key` is undefined.
 */
export function useLoaded<T>(key: string | undefined, load: () => Promise<T>, everyMs?: number): Loaded<T> {
  const [state, setState] = useState<Loaded<T> & { readonly key?: string }>({});
  const changeCount = useShared(changes);
  const isActive = useIsActive();
  useEffect(() => {
    if (key === undefined || !isActive) return;

    let timer: number | undefined;
    let isOver = false;
    const run = async (): Promise<void> => {
      const next: Loaded<T> = await load().then(
        (value) => ({ value }),
        (error: Error) => ({ problem: error.message }),
      );
      if (isOver) return;

      setState((last) => ({ key, value: last.key === key ? last.value : undefined, ...next }));
      const delayMs = next.problem === undefined ? everyMs : retryMs;
      if (delayMs !== undefined) timer = setTimeout(run, delayMs);
    };

    void run();
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }, [key, changeCount, isActive]);

  return state.key === key ? state : {};
}

export function useJson<T>(path: string | undefined, everyMs?: number): Loaded<T> {
  return useLoaded(path, () => readJson<T>(path!), everyMs);
}
