import type { IncomingMessage } from 'node:http';
import type { Route } from '../../hosting/index.ts';

const cookieName = 'selfman-release';

/** What a client should meet while two releases serve an application: always the one that it met first. */
export interface ReleaseChoice {
  /** 0: any release. */
  readonly release: number;
  /** The client has begun a page with it, and gets the rest of it also from instances that end. */
  readonly isPartOfPage: boolean;
  /** The client does not know yet which release it has met. */
  readonly isNew: boolean;
}

const any: ReleaseChoice = { release: 0, isPartOfPage: false, isNew: false };

/** `available`: the releases with instances that are ready. */
export function chooseRelease(
  { headers }: IncomingMessage,
  route: Route,
  available: ReadonlySet<number>,
): ReleaseChoice {
  const target = route.trial || route.release;
  const cookie = new RegExp(`(?:^|;\\s*)${cookieName}=(\\d+)\\.${target}(?:;|$)`).exec(headers.cookie ?? '');
  const known = Number(cookie?.[1] ?? 0);
  const mode = headers['sec-fetch-mode'];
  const isPartOfPage = mode !== undefined && mode !== 'navigate';
  if (known !== 0 && (available.has(known) || isPartOfPage)) return { release: known, isPartOfPage, isNew: false };
  if (available.size < 2) return any;
  // The page of a client without a cookie is older than the rollout.
  const old = [...available].find((release) => release !== target)!;
  if (isPartOfPage) return { release: old, isPartOfPage, isNew: true };
  const isCanary = route.trial !== 0 && Math.random() < route.trialShare;
  return { release: route.trial === 0 ? 0 : isCanary ? route.trial : old, isPartOfPage, isNew: true };
}

/** The cookie by which a client is known again. */
export function cookieFor(release: number, route: Route): string {
  return `${cookieName}=${release}.${route.trial || route.release}; Path=/; HttpOnly; SameSite=Lax`;
}
