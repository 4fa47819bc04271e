import type { IncomingMessage } from 'node:http';
import { type Route, sameDistanceMs } from '../../hosting/index.ts';
import type { Backend } from './backend.ts';
import { chooseRelease, type ReleaseChoice } from './canaryRouting.ts';
import { homeLeadMax } from './limits.ts';
import type { RemoteBackend } from './peerLinks.ts';
import type { Affinity } from './sessionAffinity.ts';

/** The destination of a request: a local instance, or the ingress of another peer. */
export type Target = Backend | RemoteBackend;

export interface Choice {
  readonly target: Target;
  readonly releaseChoice: ReleaseChoice;
}

/** The targets that a request has not tried yet. */
export interface Candidates {
  readonly here: readonly Backend[];
  readonly others: readonly RemoteBackend[];
  readonly affinity: Affinity;
  /** The owner of its Socket.IO session, if known. */
  readonly owner: Target | undefined;
}

export function isRemote(target: Target): target is RemoteBackend {
  return 'peer' in target;
}

/**
 * Load balancing for a client: chooses the release, then the instance that the client is tied to, or else one
 * beside the data, or a nearby one with little load.
 */
export function choose(request: IncomingMessage, route: Route, candidates: Candidates): Choice | undefined {
  const { here, others, affinity, owner } = candidates;
  const ready: readonly Target[] = [...here.filter(({ isReady }) => isReady), ...others];
  if (owner !== undefined && ready.includes(owner))
    return { target: owner, releaseChoice: fixedRelease(owner.release) };

  const releaseChoice = chooseRelease(request, route, new Set(ready.map(({ release }) => release)));
  const isWanted = ({ release }: Target): boolean => releaseChoice.release === 0 || release === releaseChoice.release;
  const ending = releaseChoice.isPartOfPage ? here.filter((one) => one.isEnding && isWanted(one)) : [];
  const target = pick([ready.filter(isWanted), ending, ready], affinity, route.home);
  return target && { target, releaseChoice };
}

/** Chooses for another ingress, which may not know yet that an instance is draining. */
export function chooseHere(release: number, { here, affinity, owner }: Candidates): Choice | undefined {
  const all = here.filter(({ isReady, isEnding }) => isReady || isEnding);
  const own = all.filter((one) => one.release === release);
  const ready = own.filter(({ isReady }) => isReady);
  const target = ready.find((one) => one === owner) ?? pick([ready, own, all], affinity);
  return target && { target, releaseChoice: fixedRelease(release) };
}

function fixedRelease(release: number): ReleaseChoice {
  return { release, isPartOfPage: false, isNew: false };
}

/** Picks from the first of the lists that is not empty. */
function pick(lists: readonly (readonly Target[])[], affinity: Affinity, home?: Route['home']): Target | undefined {
  const all = lists.find((list) => list.length > 0);
  if (all === undefined) return undefined;

  const tied = affinity.key === '' ? undefined : all.find((one) => keysOf(one).includes(affinity.key));
  if (tied !== undefined) return tied;

  const besideData = home === undefined || all.length === 1 ? undefined : idleAt(home, all, affinity);
  if (besideData !== undefined) return besideData;

  const balance = affinity.isSticky ? lighterInstance : localOrLighter;
  const nearMs = Math.min(...all.map(roundTripOf)) + sameDistanceMs;
  const distant = all.filter((one) => roundTripOf(one) > nearMs);
  if (distant.length === 0) return balance(all);

  const near = balance(all.filter((one) => roundTripOf(one) <= nearMs));
  const far = balance(distant);
  return savedMs(near, far) > roundTripOf(far) - roundTripOf(near) ? far : near;
}

/** Returns an instance beside the data, unless that is busy. A sticky client brings further requests, so it needs an idle one. */
function idleAt(home: NonNullable<Route['home']>, all: readonly Target[], { isSticky }: Affinity): Target | undefined {
  const inFlightMax = Math.min(...all.map(({ tracker }) => tracker.inFlight)) + (isSticky ? 0 : homeLeadMax);
  const isAtHome = (one: Target): boolean =>
    isRemote(one) ? one.peer === home.peer && Number.isFinite(one.roundTripMs) : home.isHere;

  const idle = all.filter((one) => isAtHome(one) && one.tracker.inFlight <= inFlightMax);
  return idle.length === 0 ? undefined : lighter(idle, ({ tracker }) => tracker.inFlight);
}

/**
 * Estimates how much less a request would wait at a distant target. The requests there count twice, because this
 * ingress does not see those of the clients nearby.
 */
function savedMs({ tracker: near }: Target, { tracker: far }: Target): number {
  const msPerRequest = near.latencyMs / (near.inFlight + 1);
  return msPerRequest * (near.inFlight - 2 * (far.inFlight + 1));
}

function roundTripOf(target: Target): number {
  return isRemote(target) ? target.roundTripMs : 0;
}

function keysOf(target: Target): readonly string[] {
  return isRemote(target) ? target.affinityKeys : [target.affinityKey];
}

/** A sticky client brings all its later requests, so each instance gets the same chance, local or remote. */
function lighterInstance(all: readonly Target[]): Target {
  const slots = all.flatMap((one) => Array.from({ length: Math.max(1, keysOf(one).length) }, () => one));
  return lighter(slots, (one) => one.tracker.inFlight / Math.max(1, keysOf(one).length));
}

/** Picks the less loaded of two random backends, and a local one if its load is no higher. */
function localOrLighter(all: readonly Target[]): Target {
  const best = lighter(all, ({ tracker }) => tracker.inFlight);
  const local = all.filter((one) => !isRemote(one) && one.tracker.inFlight <= best.tracker.inFlight);
  return local.length > 0 ? randomOf(local) : best;
}

function lighter(all: readonly Target[], loadOf: (one: Target) => number): Target {
  const a = randomOf(all);
  const b = randomOf(all);
  return loadOf(b) < loadOf(a) ? b : a;
}

function randomOf(all: readonly Target[]): Target {
  return all[Math.floor(Math.random() * all.length)]!;
}
