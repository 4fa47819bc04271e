import { releaseOf } from '../app.ts';
import { canRunOn } from '../containers/requirements.ts';
import type { Host } from '../instance.ts';
import { needOf, sumOfNeeds } from '../memory/need.ts';
import type { AppSnapshot } from '../placement.ts';
import { isWorker, keeperOf, type StoredService } from '../service/index.ts';
import { dataNameOf } from './dataOrder.ts';

/**
 * Returns the primary of a service's volume, if that can run all services that share it. Otherwise they are placed
 * like any others, and the volume follows them.
 */
export function peerOfVolume(
  { app, hosts, placed, memory }: AppSnapshot,
  release: number,
  service: StoredService,
): string | undefined {
  const keeper = keeperOf(service);
  const holders = hosts.filter(({ volumes }) => volumes?.includes(dataNameOf(app.name, keeper)));
  const [host] = holders;
  // After a move, one report may be older than the other.
  if (host === undefined || holders.length > 1 || host.isLeaving || host.isQuarantined) return undefined;

  const users = releaseOf(app, release)!.services.filter((one) => one.keep !== undefined && keeperOf(one) === keeper);
  const isThere = ({ name }: StoredService): boolean =>
    placed.instances.some((one) => one.service === name && one.peer === host.peer && !one.isDone);
  const need = sumOfNeeds(users.map((one) => needOf({ app, placed }, one)));

  const hasRoom = users.some(isThere) || memory.canTake(host, need);
  return hasRoom && users.every((one) => canRunOn(one, host)) ? host.peer : undefined;
}

/**
 * Whether a service may start while its instance on a lost peer still runs, if its volume has failed over. A server can
 * confirm no write there (VOL-2). A worker acts by itself, so it waits.
 */
export function isFencedByVolume(service: StoredService, all: readonly StoredService[]): boolean {
  return !isWorker(service, all) || Boolean(service.container?.image?.ports.length);
}

/** Whether a service has a volume that cannot follow it to a peer. */
export function isCutOffFromVolume(
  { app, hosts }: AppSnapshot,
  service: StoredService | undefined,
  host: Host,
): boolean {
  if (!host.cannotMount || service?.keep === undefined) return false;

  return hosts.some((other) => other !== host && other.volumes?.includes(dataNameOf(app.name, keeperOf(service))));
}
