import { attempt, shellWord } from '../../foundation/base/index.ts';
import { refusalIn } from '../../management/httpApi/client/index.ts';
import { otherSystemStatus, type StatusReport } from '../../management/httpApi/index.ts';
import { Exit } from '../core/exit.ts';
import { responseMsMax, slowResponseMsMax, workMsMax } from '../core/limits.ts';
import { chosenLogin, isSystemNamed, preferContact } from './chosenContext.ts';
import { dataDefault, type LocalPeer, localPeers } from './localPeers.ts';
import { fetchPeer, learnLocalLogin, localUrlOf, loginFor, useLogin, useSystem } from './peerLogin.ts';
import {
  causeOf,
  hasTimedOut,
  httpDefault,
  majorityAdvice,
  noteFailure,
  noteOtherSystem,
  unreachable,
} from './silence.ts';

export { httpDefault, unreachable };

/**
 * The HTTP addresses to try: `http`, else those of the peers found in `data`, else the default address if `data` is the
 * default folder.
 */
export function candidates(http: string | undefined, data: string): string[] {
  if (isSystemNamed()) return namedCandidates(http);

  const found = presentPeers(data).filter((peer) => peer.http !== '');
  const mayUseLogin = found.length === 0 || (http !== undefined && loginFor(new URL(urlOf(http)).host) === undefined);
  const contacts = mayUseLogin ? contactsFromAfar(http === undefined && data === dataDefault) : undefined;
  if (http !== undefined) return [urlOf(http)];
  if (found.length === 0 && data === dataDefault) return contacts ?? [httpDefault];

  // Another system may listen where a stopped peer did.
  if (new Set(found.map(({ systemId }) => systemId)).size === 1) useSystem(found[0]!.systemId ?? '');
  return found.map((peer) => urlOf(peer.http));
}

/** The login of a named system goes with each request, so no other system executes one. */
function namedCandidates(http: string | undefined): string[] {
  const login = chosenLogin()!;
  const urls = (http === undefined ? login.contacts : [http]).map(urlOf);

  useLogin(
    login,
    urls.map((url) => new URL(url).host),
  );
  return urls;
}

/** The option by which another command finds the same peers, with a space before it; empty if it needs none. */
export function dataWords({ data }: PeerFlags): string {
  return data === dataDefault ? '' : ` --data ${shellWord(data)}`;
}

/** The addresses that came with the login on this machine; undefined if there is none. `areUsed`: requests go there. */
function contactsFromAfar(areUsed: boolean): string[] | undefined {
  const login = chosenLogin();
  if (login === undefined) return undefined;
  useLogin(login, areUsed ? login.contacts : []);
  return login.contacts.map(urlOf);
}

/**
 * The peers with folders in `data`. Without any in the default folder, those with folders in the current one. This
 * machine can log in at their systems from then on.
 */
export function presentPeers(data: string): readonly LocalPeer[] {
  if (isSystemNamed()) return [];

  const inData = localPeers(data);
  const found = inData.length === 0 && data === dataDefault ? localPeers('.') : inData;
  learnLocalLogin(found);
  return found.filter((peer) => !peer.hasLeft);
}

export function urlOf(address: string): string {
  const text = address.includes('://') ? address : `http://${address}`;
  try {
    const { origin, protocol } = new URL(text);
    if (/^https?:$/.test(protocol)) return origin;
  } catch {
    // Reported below.
  }
  throw new Exit(2, `Invalid address: ${address}. Use http://host:port or host:port.`);
}

let answering: string | undefined;

/** The URL of the peer from which the last successful response came. */
export function lastAnswering(): string | undefined {
  return answering;
}

type Method = 'GET' | 'POST' | 'PUT' | 'DELETE';

/**
 * The first response; undefined if no peer answers. A GET or PUT that gets 503 (busy) is sent to the next peer. A POST
 * is not.
 */
export async function fetchFirst(
  urls: readonly string[],
  path: string,
  method: Method = 'GET',
  body?: Uint8Array<ArrayBuffer>,
  headers?: Readonly<Record<string, string>>,
  timeoutMs = method === 'GET' ? responseMsMax : workMsMax,
): Promise<Response | undefined> {
  let busy: Response | undefined;
  for (const url of urls) {
    try {
      // A login by SSH does not count as the time of the peer.
      await localUrlOf(new URL(url));

      const response = await fetchPeer(`${url}${path}`, {
        method,
        ...(body && { body }),
        ...(headers && { headers }),
        signal: AbortSignal.timeout(timeoutMs),
      });
      if (response.ok) answering = url;
      // The settings may be read-only.
      if (response.ok && url !== urls[0]) attempt(() => preferContact(new URL(url).host));
      if (response.status === otherSystemStatus) noteOtherSystem(url);
      else if (method === 'POST' || response.status !== 503) return response;
      else busy = response;
    } catch (error) {
      // The next peer may be reachable.
      noteFailure(url, error);
    }
  }
  return busy;
}

/** For commands that only this one peer can execute. */
export function noResponseError(url: string): Exit {
  return new Exit(3, causeOf(url) ?? `No peer answers at ${url}. Start it, or try again if it is busy.`);
}

/** Which peers get the requests: the one at `http`, or those with folders in `data`. */
export interface PeerFlags {
  readonly http?: string;
  readonly data: string;
}

/**
 * The first successful response. Throws an `Exit` with the text of an error response: code 2 for status 400, 3 if the
 * peer is busy or none answers, else 1.
 */
export async function fetchText(
  path: string,
  flags: PeerFlags,
  method: Method = 'GET',
  body?: Uint8Array<ArrayBuffer>,
  headers?: Readonly<Record<string, string>>,
): Promise<Response> {
  const urls = candidates(flags.http, flags.data);
  const first = await fetchFirst(urls, path, method, body, headers);
  if (first?.ok) return first;

  const slow = urls.filter(hasTimedOut);
  const lost = path !== '/status' && (first?.status === 503 || slow.length > 0) ? await lostMajorities(urls) : [];

  // The first timeout is short, so that the next peer is tried soon. An overloaded peer needs a longer one.
  const mayWait = first === undefined && method === 'GET' && lost.length === 0;
  const response = mayWait ? await fetchFirst(slow.slice(0, 1), path, method, body, headers, slowResponseMsMax) : first;
  if (response?.ok) return response;
  if (response === undefined) throw new Exit(3, lost.join('\n') || unreachable(urls, flags.data));

  const isBusy = response.status === 503 && method === 'GET';
  throw new Exit(response.status === 400 ? 2 : isBusy ? 3 : 1, [await refusalIn(response), ...lost].join('\n'));
}

/** A peer that runs does not answer requests that need a cell without a majority. */
async function lostMajorities(urls: readonly string[]): Promise<readonly string[]> {
  const response = await fetchFirst(urls, '/status');
  return response?.ok ? majorityAdvice((await response.json()) as StatusReport) : [];
}

/** Sends a GET like `fetchText` and parses the JSON response. */
export async function fetchJson<T>(path: string, flags: PeerFlags): Promise<T> {
  return (await fetchText(path, flags)).json() as Promise<T>;
}
