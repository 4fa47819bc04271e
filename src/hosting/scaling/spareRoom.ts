import { memoryOf, releaseOf } from '../app.ts';
import type { Host, Placement } from '../instance.ts';
import type { PlacedApp } from '../order.ts';
import { place } from '../placement.ts';

/** Returns the services, as `APP.NAME`, that would lose instances without a peer. It places them as the manager would. */
export function unplaceableWithout(peer: string, apps: readonly PlacedApp[], all: readonly Host[]): readonly string[] {
  const hosts = all.filter((host) => host.peer !== peer).map((host) => ({ ...host }));
  const unplaceable = new Set<string>();

  for (const { app, placed } of apps) {
    const moving = placed.instances.filter((one) => one.peer === peer && !one.isDone);
    if (moving.length === 0 || app.isStopped) continue;

    const staying = placed.instances.filter((one) => !moving.includes(one));
    const placeOn = (some: readonly Host[]): readonly Placement[] =>
      place({ ...undisturbed, app, placed: { ...placed, instances: staying }, hosts: some }).instances;
    const instances = placeOn(hosts);

    for (const { service } of moving) {
      const countIn = (some: readonly Placement[]): number => some.filter((one) => one.service === service).length;
      const needed = Math.min(countIn(placed.instances), countIn(placeOn([...hosts, ...emptied(peer, all)])));
      if (countIn(instances) < needed) unplaceable.add(`${app.name}.${service}`);
    }

    for (const added of instances.filter(({ id }) => staying.every((one) => one.id !== id))) {
      const service = releaseOf(app, added.release)!.services.find(({ name }) => name === added.service)!;
      hosts.find((host) => host.peer === added.peer)!.freeBytes -= memoryOf(app, service);
    }
  }

  return [...unplaceable];
}

const undisturbed = {
  nowMs: 0,
  wallMs: 0,
  ageMs: () => 0,
  goneMs: () => Number.POSITIVE_INFINITY,
  hasFailed: () => false,
  mayBalance: false,
};

/** Returns the peer with room for everything. An instance that is not even placed there is not needed any more. */
function emptied(peer: string, hosts: readonly Host[]): readonly Host[] {
  const room = { instances: [], isLeaving: false, hasRoom: true, freeBytes: Number.POSITIVE_INFINITY };

  return hosts.filter((host) => host.peer === peer).map((host) => ({ ...host, ...room }));
}
