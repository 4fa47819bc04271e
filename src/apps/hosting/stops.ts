/** The stops of an application, with their requesters and reasons. Older peers know only `isStopped`, so that field decides. */
import type { App } from './app.ts';

/** One reason why an application is stopped. It runs again when none is left (OPS-5). */
export interface Stop {
  /** `operatorStop`, or the name under which a workflow removes it again. */
  readonly owner: string;
  /** Such as `its store shop.cache is being restored`. Missing for `apps stop`. */
  readonly reason?: string | undefined;
  /** The requester, and the time in milliseconds since 1970. Missing if an older peer or a restore has stopped it. */
  readonly by?: string | undefined;
  readonly atMs?: number | undefined;
  /** For a restore: further releases whose data runs meanwhile, so that it can be saved and replaced. */
  readonly releases?: readonly number[] | undefined;
}

/** The owner of a stop that `apps start` and `deploy` end. */
export const operatorStop = 'operator';

const storeStopPrefix = 'store ';

/** The stop belongs to the store, so it outlasts an abandoned restore until another one succeeds (OPS-10). */
export function storeStopOf(store: string): string {
  return storeStopPrefix + store;
}

/** Returns the stores for whose restores an application is stopped. */
export function stoppingStoresOf(app: App): readonly string[] {
  return stopsOf(app).flatMap(({ owner }) =>
    owner.startsWith(storeStopPrefix) ? owner.slice(storeStopPrefix.length) : [],
  );
}

/** Returns the reasons apart from `awaitsData`. */
export function stopsOf({ isStopped, stops = [], awaitsData }: App): readonly Stop[] {
  if (!isStopped) return [];

  return stops.length > 0 || awaitsData ? stops : [{ owner: operatorStop }];
}

/** It replaces an earlier stop of the same owner. */
export function withStop(app: App, stop: Stop): App {
  const others = stopsOf(app).filter(({ owner }) => owner !== stop.owner);

  return { ...withStops(app, [...others, stop]), sleep: undefined };
}

export function withoutStop(app: App, owner: string): App {
  const others = stopsOf(app).filter((stop) => stop.owner !== owner);

  return withStops(app, others);
}

/** Ends the wait of a copy for its data. */
export function withData(app: App): App {
  return withStops({ ...app, awaitsData: undefined }, stopsOf(app));
}

/** Ends all stops, as `apps start` does. */
export function withoutStops(app: App): App {
  return withStops({ ...app, awaitsData: undefined }, []);
}

function withStops(app: App, stops: readonly Stop[]): App {
  return {
    ...app,
    isStopped: stops.length > 0 || app.awaitsData === true,
    stops: stops.length > 0 ? stops : undefined,
  };
}
