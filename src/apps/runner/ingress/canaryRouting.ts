import type { IncomingMessage } from 'node:http';
import type { Route } from '../../hosting/index.ts';

const cookieName = 'selfman-release';

/** The release that a client is routed to during a rollout or a canary. It stays the same for all its requests. */
export interface ReleaseChoice {
  /** 0: any release. */
  readonly release: number;
  /** The request belongs to a page of this release, so draining instances may serve it too. */
  readonly isPartOfPage: boolean;
  /** The client has no cookie for this release yet. */
  readonly isNew: boolean;
}

const any: ReleaseChoice = { release: 0, isPartOfPage: false, isNew: false };

/** Chooses between the old release and the new one or the canary. `available`: the releases with ready instances. */
export function chooseRelease(
  { headers }: IncomingMessage,
  route: Route,
  available: ReadonlySet<number>,
): ReleaseChoice {
  const target = route.canary || route.release;
  const known = releaseIn(headers.cookie, target);
  const mode = headers['sec-fetch-mode'];
  const isPartOfPage = mode !== undefined && mode !== 'navigate';
  if (known !== 0 && (available.has(known) || isPartOfPage)) return { release: known, isPartOfPage, isNew: false };
  if (available.size < 2) return any;

  // A page without a cookie was loaded before the rollout.
  const old = [...available].find((release) => release !== target)!;
  if (isPartOfPage) return { release: old, isPartOfPage, isNew: true };

  const isCanary = route.canary !== 0 && Math.random() < route.canaryShare;
  return { release: route.canary === 0 ? 0 : isCanary ? route.canary : old, isPartOfPage, isNew: true };
}

/** The release that a cookie names for the rollout of `target`; 0 if there is none. */
function releaseIn(cookies: string | undefined, target: number): number {
  if (!cookies?.includes(cookieName)) return 0;
  return Number(new RegExp(`(?:^|;\\s*)${cookieName}=(\\d+)\\.${target}(?:;|$)`).exec(cookies)?.[1] ?? 0);
}

/** Returns the cookie that keeps a client on its release. */
export function cookieFor(release: number, route: Route): string {
  return `${cookieName}=${release}.${route.canary || route.release}; Path=/; HttpOnly; SameSite=Lax`;
}
