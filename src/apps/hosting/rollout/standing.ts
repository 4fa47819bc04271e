import { type App, baseOf } from '../app.ts';
import { type AppPlacements, type Host, isHealthy, type Placement } from '../instance.ts';

/** How much a service depends on one of its instances (SLOW-1). */
export interface InstanceStanding {
  /** It belongs to the live release, so no rollback follows its failure. */
  readonly isLive: boolean;
  /** Another instance passes its checks, and can take its requests. */
  readonly hasHealthySibling: boolean;
}

export function standingOf(own: Placement, app: App, placed: AppPlacements, hosts: readonly Host[]): InstanceStanding {
  const releases = [own.release, app.live, baseOf(app)];
  const siblings = placed.instances.filter(
    ({ id, service, release }) => id !== own.id && service === own.service && releases.includes(release),
  );

  const hasHealthySibling = siblings.some(({ id, peer }) =>
    hosts
      .find((host) => host.peer === peer)
      ?.instances.some((one) => one.app === app.name && one.id === id && isHealthy(one)),
  );

  return { isLive: own.release === app.live, hasHealthySibling };
}
