import {
  type App,
  baseOf,
  entryOf,
  isAsleep,
  isRollingOut,
  isSameIn,
  type Release,
  releaseOf,
  requestedOf,
  wantedOf,
} from './app.ts';
import { shortDigest } from './containers/imageOrder.ts';
import { canRunOn } from './containers/requirements.ts';
import { isStepIn } from './containers/startOrder.ts';
import { dataNameOf } from './data/dataOrder.ts';
import { folderPatienceMs } from './data/limits.ts';
import { isCutOffFromVolume, isFencedByVolume, peerOfVolume } from './data/volumePlacement.ts';
import { type AppPlacements, type Host, type InstanceReport, isHealthy, type Placement } from './instance.ts';
import { homeSettledMs, onceStartMs } from './limits.ts';
import { firstPeerOf, hasAmpleMemory, homeOf } from './locality/home.ts';
import type { MemoryLedger } from './memory/ledger.ts';
import { type MemoryNeed, needOf, noNeed } from './memory/need.ts';
import type { Move } from './memory/relief.ts';
import type { PlacedApp } from './order.ts';
import { isHeldBack, isSettling, releaseOfService } from './points/guard.ts';
import type { Suspicion } from './quarantine/diagnosis.ts';
import { restartsOf } from './rollout/restarts.ts';
import { isPreparingRollback } from './rollout/rollbackFiles.ts';
import { isWorker, keeperOf, kindOf, runsCode, type StoredService } from './service/index.ts';

/** The input of a decision about an application. */
export interface AppSnapshot {
  /** The manager's monotonic clock. */
  readonly nowMs: number;
  /** Its wall clock, for schedules and for the times in the records. */
  readonly wallMs: number;
  /** How long this manager has asked for a key in each pass. Stored times come from other clocks, so they give no age. */
  readonly ageMs: (key: string) => number;
  readonly app: App;
  readonly placed: AppPlacements;
  /** The peers that are alive. */
  readonly hosts: readonly Host[];
  /** Their memory. New instances are booked in it. */
  readonly memory: MemoryLedger;
  /** Returns the instance of a service that is to relieve its machine. */
  readonly moveOf?: (service: string) => Move | undefined;
  /** How long a peer has been gone. */
  readonly goneMs: (peer: string) => number;
  /** Whether instances of a release ended again and again on a peer. */
  readonly hasFailed: (service: string, release: number, peer: string) => boolean;
  /** Returns the peer that may be the cause of a release's failures. */
  readonly suspicionOf?: (service: string, release: number) => Suspicion | undefined;
  /** Whether an instance may move because its peer runs more than others. */
  readonly mayBalance: boolean;
}

/** A service during one decision. */
interface Part {
  readonly name: string;
  /** Missing if the release does not have it. */
  readonly service?: StoredService;
  readonly need: MemoryNeed;
  readonly release: number;
  readonly wanted: number;
  /** It must not run twice: a worker with one instance, or a service with a kept folder. */
  readonly isOnce: boolean;
  /** Other services wait until it has completed. */
  readonly isStep?: boolean;
  /** It is a step of a release that has served. */
  readonly wasCompleted?: boolean;
  /** How long an instance on a lost peer may take to end, if its successor must wait for that. */
  readonly stopMs: number;
  /** The only peer that may get new instances. */
  readonly peer?: string;
}

/**
 * Places the instances of an application. Those of a lost peer are replaced at once. Those of another release, or of a
 * peer that is about to stop, are replaced one at a time, each after its successor is ready. Returns `placed` itself if
 * nothing changes.
 */
export function place(snapshot: AppSnapshot): AppPlacements {
  const { app, placed } = snapshot;
  const base = baseOf(app);
  const canary = canaryOf(app);
  const names = new Set([
    ...placed.instances.map(({ service }) => service),
    ...[base, canary].flatMap((number) => releaseOf(app, number)?.services.map(({ name }) => name) ?? []),
  ]);
  const plan = new PlacementPlan(snapshot);

  for (const name of names) {
    const own = placed.instances.filter(({ service }) => service === name);
    const tried = own.filter(isOf(canary));
    const others = own.filter(({ release }) => release !== canary || canary === 0);
    plan.keep(placeWithProbe(partOf(snapshot, releaseOfService(app, base, name), name), others, plan));
    if (canary !== 0) plan.keep(placeCanary(partOf(snapshot, canary, name), tried, plan));
  }

  return plan.result();
}

/** Returns the peer that would get the only instance of a service. */
export function bestPeerFor(snapshot: AppSnapshot, release: number, service: string): string | undefined {
  return new PlacementPlan(snapshot).bestFor(partOf(snapshot, release, service), [])?.peer;
}

/** Returns the canary release, which has one instance of each service; 0 if there is none. */
export function canaryOf({ rollout, isStopped }: App): number {
  const isTried = rollout?.phase === 'first' || rollout?.phase === 'judging';

  return !isStopped && isTried && !isHeldBack(rollout) ? rollout.to : 0;
}

function isOf(number: number): (one: Placement) => boolean {
  return ({ release }) => number !== 0 && release === number;
}

function partOf(owner: PlacedApp, number: number, name: string): Part {
  const { app } = owner;
  const release = releaseOf(app, number);
  const service = release?.services.find((one) => one.name === name);
  const common = { name, release: number };
  if (release === undefined || service === undefined)
    return { ...common, need: noNeed, wanted: 0, isOnce: false, stopMs: 0 };

  // No requests reach it on a lost peer, and it writes only to its own copy of the folder.
  const isHarmless = service.keep !== undefined && !isWorker(service, release.services);
  return {
    ...common,
    need: needOf(owner, service),
    service,
    // A peer that is cut off kills its containers in time.
    stopMs: isHarmless || kindOf(service) === 'container' ? 0 : service.stopMs,
    wanted: wantedOf(app, service),
    isOnce: runsOnce(app, release, service),
    isStep: isStepIn(release, service),
    wasCompleted: release.wasLive && isStepIn(release, service),
  };
}

/** Whether a service must not run twice at the same time. */
export function isOnceIn(release: { readonly services: readonly StoredService[] }, service: StoredService): boolean {
  if (service.keep !== undefined) return true;
  return service.instances.max === 1 && (service.layerSince !== undefined || isWorker(service, release.services));
}

/** The same after `selfman scale`, because one instance is only the default. */
export function runsOnce(app: App, release: Release, service: StoredService): boolean {
  const instances = requestedOf(app, service);

  // CONT-14: a rollback returns to the release that began the layer.
  const continuesLayer = ({ name, layerSince }: StoredService): boolean =>
    name === service.name && layerSince === release.number;
  if (instances.max === 1 && app.releases.some(({ services }) => services.some(continuesLayer))) return true;

  return isOnceIn(release, { ...service, instances });
}

/** The placements that were decided so far. */
class PlacementPlan {
  readonly snapshot: AppSnapshot;
  readonly #instances: Placement[] = [];
  /** The peers of new instances, which they do not report yet. */
  readonly #added: string[] = [];
  readonly home: string | undefined;
  #next: number;

  constructor(snapshot: AppSnapshot) {
    this.snapshot = snapshot;
    this.home = homeOf(snapshot.app, snapshot.hosts);
    this.#next = snapshot.placed.next;
  }

  keep(instances: readonly Placement[]): void {
    this.#instances.push(...instances);
  }

  isReady = ({ id, peer }: Placement): boolean => {
    const report = this.#reportOf(id, peer);
    return report !== undefined && isHealthy(report);
  };

  /** Whether it gets requests, if only for lack of a better instance. */
  isRouted = ({ id, peer }: Placement): boolean => this.#reportOf(id, peer)?.state === 'ready';

  problemOf = ({ id, peer }: Placement): string => this.#reportOf(id, peer)?.problem ?? '';

  isListening = ({ id, peer }: Placement): boolean => Boolean(this.#reportOf(id, peer)?.ports?.length);

  hasEnded = ({ id, peer }: Placement): boolean => this.#reportOf(id, peer)?.state === 'ended';

  /** Returns the peer to which a single instance moves, or whose pinned folder or volume it needs. */
  pinOf({ name, service, release, isOnce }: Part): string | undefined {
    const { app, hosts, moveOf } = this.snapshot;
    const move = isOnce ? moveOf?.(name) : undefined;
    if (move !== undefined) return move.to;
    if (service?.keep === undefined) return undefined;

    const folder = dataNameOf(app.name, keeperOf(service));
    const holder = hosts.find(({ pinned, isLeaving }) => !isLeaving && pinned?.includes(folder));
    return holder?.peer ?? peerOfVolume(this.snapshot, release, service);
  }

  /** Whether an instance on a lost peer can do no more harm. */
  isFenced({ service, release }: Part): boolean {
    if (service?.keep === undefined || peerOfVolume(this.snapshot, release, service) === undefined) return false;

    return isFencedByVolume(service, releaseOf(this.snapshot.app, release)!.services);
  }

  /** Whether a peer is the last choice for a service. */
  isAvoided({ name, release }: Part, { peer, isQuarantined }: Host): boolean {
    return isQuarantined === true || this.snapshot.suspicionOf?.(name, release)?.peer === peer;
  }

  isOnAvoidedPeer(part: Part, { peer }: Placement): boolean {
    return this.snapshot.hosts.some((host) => host.peer === peer && this.isAvoided(part, host));
  }

  /** QUAR-2: whether a peer that is not avoided can take an instance now, with its folder if it has one. */
  canEvacuate(part: Part, beside: readonly Placement[]): boolean {
    const host = this.bestFor(part, beside);
    if (host === undefined || this.isAvoided(part, host)) return false;

    const lacksFolder = part.service?.keep !== undefined && this.#copyOn(host, part) === 'none';
    return !lacksFolder && !this.snapshot.hasFailed(part.name, part.release, host.peer);
  }

  /** KEEP-3: whether an instance has waited too long for a copied folder, and could run on the peer that has it. */
  mustGoToFolder(part: Part, placement: Placement): boolean {
    if (part.service?.keep === undefined || this.isRouted(placement) || this.pinOf(part) !== undefined) return false;

    const { app, hosts, hasFailed, ageMs } = this.snapshot;
    const holders = hosts.filter((host) => this.#copyOn(host, part) === 'primary');
    const [holder] = holders;
    if (holder === undefined || holders.some(({ peer }) => peer === placement.peer)) return false;
    if (holder.isLeaving || holder.volumes?.includes(dataNameOf(app.name, keeperOf(part.service)))) return false;

    const isFit = !this.isAvoided(part, holder) && !hasFailed(part.name, part.release, holder.peer);
    const hasRoom = this.bestFor({ ...part, peer: holder.peer }, []) !== undefined;
    return isFit && hasRoom && ageMs(`folder ${placement.id}`) >= folderPatienceMs;
  }

  #copyOn({ folders }: Host, { name, service }: Part): 'primary' | 'current' | 'none' {
    return folders?.[dataNameOf(this.snapshot.app.name, service?.keeper ?? name)] ?? 'none';
  }

  /** CONT-5: returns the peer of another service with the same folder. */
  #peerOfPartner({ name, service }: Part): string | undefined {
    const { placed } = this.snapshot;
    if (service?.keeper === undefined) return undefined;

    const isPartner = (one: Placement): boolean =>
      one.service !== name &&
      !one.isDone &&
      partOf(this.snapshot, one.release, one.service).service?.keeper === service.keeper;
    return [...this.#instances, ...placed.instances].find(isPartner)?.peer;
  }

  /** CONT-14: returns where a service without an instance finds its written layer soonest. */
  #peerOfLayer(service: string): string | undefined {
    const { instances, layers = {} } = this.snapshot.placed;
    const layer = instances.some((one) => one.service === service) ? undefined : entryOf(layers, service);

    return layer?.transfer?.to ?? layer?.peer;
  }

  #reportOf(id: string, peer: string): InstanceReport | undefined {
    const report = this.snapshot.hosts.find((host) => host.peer === peer);
    return report?.instances.find((one) => one.app === this.snapshot.app.name && one.id === id);
  }

  /** New instances, each on the best peer; fewer if there is no peer with enough memory. */
  add(count: number, part: Part, beside: readonly Placement[], instead = ''): readonly Placement[] {
    const added: Placement[] = [];
    for (let i = 0; i < count; i++) {
      const host = this.bestFor(part, [...beside, ...added]);
      if (host === undefined) break;
      this.#added.push(host.peer);
      this.snapshot.memory.book(host, part.need);

      const restarts = restartsOf(this.snapshot.app, part.name);
      const id = `${part.name}.${this.#next++}`;
      added.push({ id, service: part.name, peer: host.peer, release: part.release, restarts, instead });
    }
    return added;
  }

  /**
   * Spreads over zones, then machines, then peers. Then it prefers the home of the application, and free memory. A peer
   * where the release has failed comes last, one with its folder first.
   */
  bestFor(part: Part, beside: readonly Placement[]): Host | undefined {
    const { name, release, need, service } = part;
    const required = part.peer ?? this.pinOf(part) ?? this.#peerOfPartner(part);
    const { app, hosts, hasFailed, memory } = this.snapshot;
    const files = releaseOf(app, release)?.files ?? '';
    const used = beside.flatMap(({ peer }) => hosts.find((host) => host.peer === peer) ?? []);
    const sharing = (host: Host, isSame: (other: Host) => boolean): number =>
      used.filter((other) => other === host || isSame(other)).length;
    const image = service?.container?.image;
    const isPrepared = ({ images, installed }: Host) =>
      image ? images?.includes(shortDigest(image.digest)) : installed?.includes(files);
    const addedOn = (host: Host) => this.#added.filter((peer) => peer === host.peer);
    const others = [...this.#instances, ...this.snapshot.placed.instances].filter((one) => one.service !== name);
    const home = service && runsCode(service) ? (this.home ?? firstPeerOf(app, others)) : undefined;
    const layerPeer = this.#peerOfLayer(name);
    const ranks = (host: Host): readonly number[] => [
      Number(hasFailed(name, release, host.peer)),
      Number(this.#copyOn(host, part) === 'none'),
      Number(this.isAvoided(part, host)),
      Number(this.#copyOn(host, part) !== 'primary'),
      Number(host.peer !== layerPeer),
      sharing(host, ({ zone }) => zone !== '' && zone === host.zone),
      sharing(host, ({ machine }) => machine !== '' && machine === host.machine),
      beside.filter(({ peer }) => peer === host.peer).length,
      Number(host.peer !== home || !hasAmpleMemory(host, need, memory)),
      memory.crowdingOn(host, need),
      Number(!isPrepared(host)),
      host.instances.length + addedOn(host).length,
    ];
    return hosts
      .filter((host) => host.peer === (required ?? host.peer) && canRunOn(service, host))
      .filter((host) => !isCutOffFromVolume(this.snapshot, service, host))
      .filter((host) => memory.canTake(host, need))
      .map((host) => ({ host, ranks: ranks(host) }))
      .sort((a, b) => compare(a.ranks, b.ranks) || (a.host.peer < b.host.peer ? -1 : 1))[0]?.host;
  }

  result(): AppPlacements {
    const { placed } = this.snapshot;
    const isSame =
      this.#instances.length === placed.instances.length &&
      this.#instances.every((one) => placed.instances.includes(one));
    return isSame ? placed : { ...placed, next: this.#next, instances: this.#instances };
  }
}

function compare(a: readonly number[], b: readonly number[]): number {
  const at = a.findIndex((one, i) => one !== b[i]);
  return at < 0 ? 0 : a[at]! - b[at]!;
}

function placeCanary(part: Part, tried: readonly Placement[], plan: PlacementPlan): readonly Placement[] {
  if (part.wanted === 0 || part.isOnce) return [];
  const left = tried.filter(({ peer }) => plan.snapshot.hosts.some((host) => host.peer === peer && !host.isLeaving));
  return left.length > 0 ? left.slice(0, 1) : plan.add(1, part, []);
}

/** A probe is an additional instance on a suspected peer. When it ends, it is the first surplus instance to go. */
function placeWithProbe(part: Part, placed: readonly Placement[], plan: PlacementPlan): readonly Placement[] {
  const { suspicionOf, hosts } = plan.snapshot;
  const suspicion = suspicionOf?.(part.name, part.release);
  const host = hosts.find(({ peer, isLeaving }) => peer === suspicion?.peer && !isLeaving);
  if (suspicion?.phase !== 'probing' || host === undefined) return placeService(part, placed, plan);

  const probe = placed.findLast(({ peer }) => peer === host.peer);
  const regular = placed.filter((one) => one !== probe);
  const kept = placeService(part, regular, plan);

  const probes = probe === undefined ? plan.add(1, { ...part, peer: host.peer }, []) : [probe];
  return [...kept, ...probes];
}

function placeService(part: Part, placed: readonly Placement[], plan: PlacementPlan): readonly Placement[] {
  if (part.isOnce) return placeOnce(part, placed, plan);

  const { hosts, app, hasFailed } = plan.snapshot;
  const staying = new Set(hosts.flatMap(({ peer, isLeaving }) => (isLeaving ? [] : [peer])));
  // All peers stop: nothing can run elsewhere.
  if (staying.size === 0) return [];

  const alive = placed.filter(({ peer }) => hosts.some((host) => host.peer === peer));
  const failed = (peer: string): boolean => hasFailed(part.name, part.release, peer);
  const isBetterElsewhere = [...staying].some((peer) => !failed(peer));
  const isCurrent = (one: Placement): boolean =>
    one.release === part.release &&
    one.restarts === restartsOf(app, part.name) &&
    staying.has(one.peer) &&
    !(failed(one.peer) && isBetterElsewhere && !plan.isReady(one));
  const all = alive.filter(isCurrent);
  const replaced = new Set(all.filter(plan.isReady).map(({ instead }) => instead));
  const moving = all.filter(({ instead, id }) => !replaced.has(id) && all.some((one) => one.id === instead));
  const settled = all.filter((one) => !moving.includes(one) && !replaced.has(one.id));
  const current = fewest(settled, part.wanted, part, plan);
  const ready = current.filter(plan.isRouted).length;

  // An outdated instance that is not ready is of no use, except a container whose neighbours are being replaced.
  const mayServe = (one: Placement): boolean => plan.isRouted(one) || plan.isListening(one);
  const old = fewest(
    alive.filter((one) => !isCurrent(one) && mayServe(one)),
    part.wanted - ready,
    part,
    plan,
  );
  const isReplacing = old.length > 0;
  const missing = part.wanted - current.length;
  const added = plan.add(isReplacing ? Math.min(missing, ready === current.length ? 1 : 0) : missing, part, current);
  const arriving = moving.filter((one) => plan.isReady(one) || !plan.isOnAvoidedPeer(part, one));
  const isSettled = old.length + added.length + moving.length === 0;
  return [...old, ...current, ...arriving, ...added, ...(isSettled ? beginMove(part, current, plan) : [])];
}

/** One more instance, which replaces one of an avoided, full or crowded peer when it is ready. */
function beginMove(part: Part, current: readonly Placement[], plan: PlacementPlan): readonly Placement[] {
  const misplaced = current.find((one) => plan.isOnAvoidedPeer(part, one));
  if (misplaced !== undefined && plan.canEvacuate(part, current)) return plan.add(1, part, current, misplaced.id);

  const move = plan.snapshot.moveOf?.(part.name);
  if (move !== undefined)
    return current.some(({ id }) => id === move.id) ? plan.add(1, { ...part, peer: move.to }, current, move.id) : [];

  if (current.filter(plan.isReady).length !== part.wanted) return [];

  const balancing = balance(part, current, plan);
  return balancing.length > 0 ? balancing : moveHome(part, current, plan);
}

/** One more instance beside the data, if the service has none there and stays as well spread. Nothing else moves for that. */
function moveHome(part: Part, current: readonly Placement[], plan: PlacementPlan): readonly Placement[] {
  const { app, ageMs, memory } = plan.snapshot;
  const { home } = plan;
  if (home === undefined || current.some(({ peer }) => peer === home) || isRollingOut(app) || isSettling(app))
    return [];
  if (part.service === undefined || !runsCode(part.service)) return [];
  if (ageMs(`away ${part.name} ${home}`) < homeSettledMs) return [];

  for (const leaving of current) {
    const staying = current.filter((one) => one !== leaving);
    const host = plan.bestFor(part, staying);
    const isFit = host?.peer === home && !plan.isAvoided(part, host) && hasAmpleMemory(host, part.need, memory);

    if (isFit) return plan.add(1, part, staying, leaving.id);
  }

  return [];
}

/** One more instance on a peer that has at least two fewer than another one. It replaces one of that peer. */
function balance(part: Part, current: readonly Placement[], plan: PlacementPlan): readonly Placement[] {
  if (!plan.snapshot.mayBalance) return [];

  const on = (peer: string): readonly Placement[] => current.filter((one) => one.peer === peer);
  const crowded = [...current].sort((a, b) => on(b.peer).length - on(a.peer).length)[0];
  if (crowded === undefined || on(crowded.peer).length < 2) return [];

  const free = plan.bestFor(part, current);
  if (free === undefined || plan.isAvoided(part, free)) return [];

  // It may have been moved away from there for lack of memory.
  if (!hasAmpleMemory(free, part.need, plan.snapshot.memory)) return [];

  const isCrowded = on(crowded.peer).length >= on(free.peer).length + 2;
  return isCrowded ? plan.add(1, part, current, crowded.id) : [];
}

/** The instance ends before its successor starts. One on a lost peer may still run there for some time. */
function placeOnce(part: Part, placed: readonly Placement[], plan: PlacementPlan): readonly Placement[] {
  const { hosts, goneMs, app } = plan.snapshot;
  const stays = (placement: Placement): boolean => {
    const { peer, release, restarts, isDone } = placement;
    if (isDone) return release === part.release && restarts === restartsOf(app, part.name);

    const host = hosts.find((one) => one.peer === peer);
    if (host === undefined) return goneMs(peer) < onceStartMs + part.stopMs && !plan.isFenced(part);
    if (host.isLeaving || peer !== (plan.pinOf(part) ?? peer)) return false;
    if (isCutOffFromVolume(plan.snapshot, part.service, host) || plan.mustGoToFolder(part, placement)) return false;
    if (host.isQuarantined && !part.isStep && plan.canEvacuate(part, [])) return false;
    if (isPreparingRollback(plan.snapshot) && plan.isRouted(placement)) return true;

    return isSameIn(app, part.name, release, part.release) && restarts === restartsOf(app, part.name);
  };

  // A rollback repeats no step, because an old migration may refuse the new schema.
  const newer = placed.find(({ release }) => release !== part.release);
  if (part.wasCompleted && newer !== undefined) return [{ ...newer, release: part.release, isDone: true }];

  const left = placed.filter(stays);
  // A step that has completed does not run again after a sleep.
  if (part.wanted === 0) return isAsleep(app) ? left.filter(({ isDone }) => isDone) : [];
  if (left.length > 0) return [updated(left[0]!, part, plan)];

  const isEnding = hosts.some(({ instances }) =>
    instances.some(({ app: name, service, state }) => name === app.name && service === part.name && state !== 'ended'),
  );
  return isEnding ? [] : plan.add(1, part, []);
}

/** An unchanged container passes to the next release, and one that has ended is done. */
function updated(placement: Placement, { name, release, service }: Part, plan: PlacementPlan): Placement {
  if (service === undefined || kindOf(service) !== 'container' || placement.isDone) return placement;

  const failure = plan.problemOf(placement);
  if (plan.hasEnded(placement)) return { ...placement, isDone: true, ...(failure !== '' && { failure }) };

  const isPassedOn = placement.release !== release && isSameIn(plan.snapshot.app, name, placement.release, release);
  return isPassedOn ? { ...placement, release } : placement;
}

/** Keeps at most this many instances: ready ones first, then those on peers that are not avoided and have few. */
function fewest(all: readonly Placement[], most: number, part: Part, plan: PlacementPlan): readonly Placement[] {
  if (all.length <= most) return all;

  const kept: Placement[] = [];
  const left = new Set(all);
  const beside = (peer: string): number => kept.filter((one) => one.peer === peer).length;
  const avoided = new Set(all.filter((one) => plan.isOnAvoidedPeer(part, one)));
  while (kept.length < most && left.size > 0) {
    const [best] = [...left].sort(
      (a, b) =>
        Number(plan.isReady(b)) - Number(plan.isReady(a)) ||
        Number(avoided.has(a)) - Number(avoided.has(b)) ||
        beside(a.peer) - beside(b.peer),
    );
    kept.push(best!);
    left.delete(best!);
  }

  return all.filter((one) => kept.includes(one));
}
