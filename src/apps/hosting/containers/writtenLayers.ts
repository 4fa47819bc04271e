/** CONT-14: the files that a single container has written outside its volumes follow it from peer to peer. */
import { type App, baseOf, countOf, entryOf, isSameIn, releaseOf, wantedOf } from '../app.ts';
import type { AppPlacements, Host, LayerTransfer, Placement, WrittenLayer } from '../instance.ts';
import { layerReturnMsMax } from '../limits.ts';
import { type AppSnapshot, bestPeerFor, canaryOf } from '../placement.ts';
import { releaseOfService } from '../points/guard.ts';
import { restartsOf } from '../rollout/restarts.ts';
import { kindOf, type StoredService } from '../service/index.ts';
import { layerVersionOf, successorsOf } from './layerOrder.ts';
import { isStepIn } from './startOrder.ts';

/** A service with one container, in the release that is to run. */
interface Single {
  readonly service: StoredService;
  readonly release: number;
  readonly version: string;
}

/** The decision about one service. `instances`: all of the application. */
interface Step {
  readonly layer: WrittenLayer | undefined;
  readonly instances: readonly Placement[];
}

/**
 * Corrects the result of `place`: an instance that serves stays until the next peer has a first copy of its layer, and
 * ends as soon as it has. Returns the stored placements themselves if nothing changes.
 */
export function withWrittenLayers(snapshot: AppSnapshot, placed: AppPlacements): AppPlacements {
  const singles = singlesOf(snapshot.app);
  if (singles.length === 0 && placed.layers === undefined) return placed;

  const layers: [string, WrittenLayer][] = [];
  let { instances } = placed;
  for (const single of singles) {
    const step = stepOf(snapshot, single, instances);
    if (step.layer !== undefined) layers.push([single.service.name, step.layer]);
    instances = step.instances;
  }

  const before = snapshot.placed;
  const next = { ...placed, instances, layers: layers.length === 0 ? undefined : Object.fromEntries(layers) };
  const hasSameInstances =
    instances.length === before.instances.length && instances.every((one) => before.instances.includes(one));

  return hasSameInstances && JSON.stringify(next.layers) === JSON.stringify(before.layers) ? before : next;
}

function singlesOf(app: App): readonly Single[] {
  const base = baseOf(app);

  return (releaseOf(app, base)?.services ?? []).flatMap(({ name }) => {
    const release = releaseOf(app, releaseOfService(app, base, name));
    const service = release?.services.find((one) => one.name === name);
    if (release === undefined || service === undefined || kindOf(service) !== 'container') return [];
    if (countOf(app, service).max > 1 || isStepIn(release, service)) return [];

    const version = layerVersionOf(app, { service: name, release: release.number, restarts: restartsOf(app, name) });
    return { service, release: release.number, version };
  });
}

function stepOf(snapshot: AppSnapshot, single: Single, instances: readonly Placement[]): Step {
  const known = knownLayerOf(snapshot, single);
  const own = ownInstances(snapshot, single, instances, known);
  const away = own.find(({ peer }) => peer !== known?.peer);

  const holder = carrier(snapshot, known?.peer);
  if (known === undefined || holder === undefined) {
    const mayReturn = known?.transfer !== undefined && snapshot.goneMs(known.peer) < layerReturnMsMax;
    if (mayReturn) return { layer: known, instances };

    return { layer: away === undefined ? withoutTransfer(known) : newLayer(snapshot, single, away), instances };
  }

  // After a last pass that fails, the service returns to its layer.
  const hasFailed = known.transfer !== undefined && stateOf(snapshot, known, known.transfer) === 'failed';
  if (hasFailed && !holder.isLeaving)
    return { layer: withoutTransfer(known), instances: instances.filter((one) => one !== away) };

  const held = own.length === 0 ? heldInstance(snapshot, single, holder) : undefined;
  const here = held ?? own.find(({ peer }) => peer === holder.peer);
  const to = away?.peer ?? (here === held ? targetOf(snapshot, single, known, held) : undefined);
  if (to === undefined) return { layer: withoutTransfer(known), instances };
  if (carrier(snapshot, to) === undefined) return { layer: away && newLayer(snapshot, single, away), instances };

  // A final copy is outdated if the container has run again.
  const isCurrent = known.transfer?.to === to && !(known.transfer.isFinal && here !== undefined);
  const transfer = isCurrent ? known.transfer! : { to, id: `${snapshot.placed.next}-${Math.floor(snapshot.wallMs)}` };
  const others = instances.filter((one) => one !== here);
  if (here === undefined || stateOf(snapshot, known, transfer) === 'copied')
    return { layer: { ...known, transfer: { ...transfer, isFinal: true } }, instances: others };

  return { layer: { ...known, transfer }, instances: [...others, here] };
}

/** Returns the stored layer after the end of its transfer. */
function knownLayerOf(snapshot: AppSnapshot, { service, version }: Single): WrittenLayer | undefined {
  const layer = entryOf(snapshot.placed.layers ?? {}, service.name);
  if (layer?.version !== version) return undefined;
  if (!layer.transfer?.isFinal) return layer;

  const isTaken = stateOf(snapshot, layer, layer.transfer) === 'taken';
  return isTaken ? { name: layer.name, version, peer: layer.transfer.to } : layer;
}

/** A canary and a probe of a suspected peer are additional instances, and no successors. */
function ownInstances(
  { app, suspicionOf }: AppSnapshot,
  { service, release, version }: Single,
  instances: readonly Placement[],
  known: WrittenLayer | undefined,
): readonly Placement[] {
  const suspicion = suspicionOf?.(service.name, release);
  const probed = suspicion?.phase === 'probing' && suspicion.peer !== known?.peer ? suspicion.peer : undefined;

  const isAdditional = (one: Placement): boolean => one.peer === probed || one.release === canaryOf(app);

  return instances.filter(
    (one) => one.service === service.name && !one.isDone && !isAdditional(one) && layerVersionOf(app, one) === version,
  );
}

/** Returns the instance that `place` has ended only to start it elsewhere. */
function heldInstance(snapshot: AppSnapshot, single: Single, holder: Host): Placement | undefined {
  const { app, placed } = snapshot;
  if (wantedOf(app, single.service) === 0) return undefined;

  const isReady = ({ id }: Placement): boolean =>
    holder.instances.some((one) => one.app === app.name && one.id === id && one.state === 'ready');
  const isCurrent = ({ release }: Placement): boolean => isSameIn(app, single.service.name, release, single.release);

  return ownInstances(snapshot, single, placed.instances, undefined).find((one) => isCurrent(one) && isReady(one));
}

/** Returns the peer that is to get a layer before an instance is placed. That of a stopped service leaves a drained peer. */
function targetOf(
  snapshot: AppSnapshot,
  { service, release }: Single,
  { peer, transfer }: WrittenLayer,
  held: Placement | undefined,
): string | undefined {
  const able = successorsOf(peer, service, snapshot.hosts);
  const isLeaving = carrier(snapshot, peer)!.isLeaving;
  const earlier = able.find((host) => host.peer === transfer?.to)?.peer;

  if (held !== undefined) {
    const best = bestPeerFor(snapshot, release, service.name);
    return best === undefined || best === peer ? undefined : (earlier ?? best);
  }

  return earlier ?? (isLeaving ? able[0]?.peer : undefined);
}

function newLayer(snapshot: AppSnapshot, { version }: Single, { id, peer }: Placement): WrittenLayer | undefined {
  const name = `${snapshot.app.name}.${id}.${Math.floor(snapshot.wallMs)}`;

  return carrier(snapshot, peer) && { name, version, peer };
}

function withoutTransfer(layer: WrittenLayer | undefined): WrittenLayer | undefined {
  return layer && { name: layer.name, version: layer.version, peer: layer.peer };
}

/** Returns the host of a peer, if it is alive and can keep and copy layers. */
function carrier({ hosts }: AppSnapshot, peer: string | undefined): Host | undefined {
  return hosts.find((host) => host.peer === peer && host.layers !== undefined);
}

function stateOf(snapshot: AppSnapshot, { name }: WrittenLayer, { to, id }: LayerTransfer) {
  return carrier(snapshot, to)?.layers?.find((one) => one.name === name && one.transfer === id)?.state;
}
