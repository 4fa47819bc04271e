import type { LoopAction } from '../../../management/autopilot/index.ts';
import { type App, baseOf, isSameIn, releaseOf, wantedOf } from '../app.ts';
import { canRunOn } from '../containers/requirements.ts';
import { dataNameOf } from '../data/dataOrder.ts';
import type { AppPlacements, Host, Placement } from '../instance.ts';
import type { PlacedApp } from '../order.ts';
import { isOnceIn } from '../placement.ts';
import { keeperOf, type StoredService } from '../service/index.ts';
import { type MemoryLedger, machineOf } from './ledger.ts';
import { priorityMax } from './limits.ts';
import { claimedBytes, needOf, serviceOfPlacement } from './need.ts';

export function priorityOf(app: App): number {
  return releaseOf(app, baseOf(app))?.priority ?? 0;
}

/** Returns the applications in the order in which they get memory. */
export function byPriority<T extends PlacedApp>(apps: readonly T[]): readonly T[] {
  return apps.toSorted((a, b) => priorityOf(b.app) - priorityOf(a.app));
}

/** Returns the services of a running application that have no instance, because no peer has the memory. */
export function starvedServicesOf(
  owner: PlacedApp,
  hosts: readonly Host[],
  memory: MemoryLedger,
): readonly StoredService[] {
  const { app, placed } = owner;
  const services = app.live === 0 ? [] : (releaseOf(app, baseOf(app))?.services ?? []);
  const missing = services.filter(({ name }) => placed.instances.every((one) => one.service !== name));

  return missing.filter((service) => lacksMemory(owner, service, hosts, memory));
}

/** The same for the first instances of a new release, which start beside the old ones. */
function starvedNewServicesOf(
  owner: PlacedApp,
  hosts: readonly Host[],
  memory: MemoryLedger,
): readonly StoredService[] {
  const { app, placed } = owner;
  const isStarting = app.rollout?.phase === 'first' || app.rollout?.phase === 'replacing';
  const release = isStarting ? releaseOf(app, app.rollout.to) : undefined;
  if (release === undefined) return [];

  const isMissing = (service: StoredService): boolean => {
    const own = placed.instances.filter((one) => one.service === service.name);
    const startsBeside = own.length === 0 || !isOnceIn(release, service);
    return startsBeside && !own.some((one) => isSameIn(app, service.name, one.release, release.number));
  };

  return release.services.filter((service) => isMissing(service) && lacksMemory(owner, service, hosts, memory));
}

function lacksMemory(owner: PlacedApp, service: StoredService, hosts: readonly Host[], memory: MemoryLedger): boolean {
  const able = wantedOf(owner.app, service) === 0 ? [] : hostsFor(owner, service, hosts);

  return able.length > 0 && !able.some((host) => memory.canTake(host, needOf(owner, service)));
}

/** A pinned folder, or one that another service uses, leaves only one peer. */
function hostsFor(owner: PlacedApp, service: StoredService, hosts: readonly Host[]): readonly Host[] {
  const able = hosts.filter((host) => !host.isLeaving && host.hasRoom && canRunOn(service, host));
  if (service.keep === undefined) return able;

  const holder = able.find(({ pinned }) => pinned?.includes(dataNameOf(owner.app.name, keeperOf(service))));
  const partner = owner.placed.instances.find(
    (one) => !one.isDone && service.keeper !== undefined && serviceOfPlacement(owner, one)?.keeper === service.keeper,
  );

  const required = (holder ?? partner)?.peer;
  return able.filter(({ peer }) => peer === (required ?? peer));
}

interface Victim {
  readonly app: App;
  readonly placement: Placement;
  readonly bytes: number;
}

function highestPriorityOf(victims: readonly Victim[]): number {
  return Math.max(-priorityMax - 1, ...victims.map(({ app }) => priorityOf(app)));
}

/** A large victim may make smaller ones before it unnecessary. The last of those are spared first. */
function withoutSurplus(victims: readonly Victim[], surplusBytes: number): readonly Victim[] {
  const needed: Victim[] = [];
  let leftBytes = surplusBytes;

  for (const victim of victims.toReversed())
    if (victim.bytes <= leftBytes) leftBytes -= victim.bytes;
    else needed.unshift(victim);

  return needed;
}

/**
 * The instances that give way to applications with a higher priority, in one pass. It keeps nothing between passes:
 * instances that are ending count as free memory, so no further ones are stopped for the same service.
 */
export class Evictions {
  readonly actions: LoopAction[] = [];
  readonly #apps: readonly PlacedApp[];
  readonly #hosts: readonly Host[];
  readonly #memory: MemoryLedger;
  readonly #evicted = new Set<Placement>();
  /** By machine. */
  readonly #freedBytes = new Map<string, number>();

  constructor(apps: readonly PlacedApp[], hosts: readonly Host[], memory: MemoryLedger) {
    this.#apps = apps;
    this.#hosts = hosts;
    this.#memory = memory;
  }

  /** Returns the placements of an application without the instances that give way. */
  apply(placed: AppPlacements): AppPlacements {
    const instances = placed.instances.filter((one) => !this.#evicted.has(one));
    return instances.length === placed.instances.length ? placed : { ...placed, instances };
  }

  /** Called for each application after its placement, the highest priority first. */
  makeRoomFor(owner: PlacedApp): void {
    const starved = [starvedServicesOf, starvedNewServicesOf].flatMap((find) => find(owner, this.#hosts, this.#memory));

    for (const service of new Map(starved.map((one) => [one.name, one])).values()) {
      const need = needOf(owner, service);
      const options = hostsFor(owner, service, this.#hosts).flatMap(
        (host) => this.#optionOn(host, claimedBytes(need), priorityOf(owner.app)) ?? [],
      );

      // A victim with a higher priority than necessary would displace another one in turn.
      const [best] = options.sort(
        (a, b) => highestPriorityOf(a.victims) - highestPriorityOf(b.victims) || a.victims.length - b.victims.length,
      );
      if (best === undefined) continue;

      // The booking keeps the others from taking the memory back.
      this.#memory.book(best.host, { ...need, expectedBytes: claimedBytes(need) });
      for (const victim of best.victims) this.#evict(victim, best.host, `${owner.app.name}.${service.name}`);
    }
  }

  /** Returns the instances that would have to end on a peer; undefined if all of them would not be enough. */
  #optionOn(host: Host, bytes: number, priority: number): { host: Host; victims: readonly Victim[] } | undefined {
    const roomBytes = this.#memory.roomOn(host);
    if (roomBytes === undefined) return undefined;

    const comingBytes = this.#memory.accountOf(host)!.endingBytes + (this.#freedBytes.get(machineOf(host)) ?? 0);
    let lackingBytes = bytes - roomBytes - comingBytes;
    const victims: Victim[] = [];

    for (const victim of this.#candidatesOn(host, priority)) {
      if (lackingBytes <= 0) break;
      victims.push(victim);
      lackingBytes -= victim.bytes;
    }

    return lackingBytes <= 0 ? { host, victims: withoutSurplus(victims, -lackingBytes) } : undefined;
  }

  /** The lowest priority comes first, and within it the largest instance. */
  #candidatesOn({ peer }: Host, priority: number): readonly Victim[] {
    const all = this.#apps
      .filter(({ app }) => priorityOf(app) < priority)
      .flatMap(({ app, placed }) =>
        placed.instances
          .filter((placement) => placement.peer === peer && !this.#evicted.has(placement))
          .map((placement) => ({ app, placement, bytes: this.#memory.measuredBytesOf(app.name, placement) ?? 0 })),
      );

    return all
      .filter(({ bytes }) => bytes > 0)
      .sort((a, b) => priorityOf(a.app) - priorityOf(b.app) || b.bytes - a.bytes);
  }

  #evict({ app, placement, bytes }: Victim, host: Host, favoured: string): void {
    const machine = machineOf(host);
    this.#evicted.add(placement);
    this.#freedBytes.set(machine, (this.#freedBytes.get(machine) ?? 0) + bytes);

    const { service, id: instance, peer } = placement;
    const action = { kind: 'evict', app: app.name, service, instance, peer, favoured } as const;
    this.actions.push({ loop: 'memory', action, evidence: { bytes } });
  }
}
