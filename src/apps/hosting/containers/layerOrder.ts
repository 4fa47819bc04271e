/** CONT-14: what the record of written layers means for one peer. */
import { type App, baseOf, entryOf, releaseOf } from '../app.ts';
import type { AppPlacements, Host, Placement } from '../instance.ts';
import type { StoredService } from '../service/index.ts';
import { canRunOn } from './requirements.ts';

/** A written layer that a runner is to keep. */
export interface LayerOrder {
  readonly name: string;
  /** Present while it is to copy the layer. With `isFinal` the container there has been told to stop. */
  readonly source?: {
    readonly transfer: string;
    readonly peer: string;
    readonly relay: string;
    readonly isFinal: boolean;
    /** The digest of the image, which is unpacked in advance too. */
    readonly image: string | undefined;
  };
}

export interface LeavingLayer {
  readonly service: string;
  readonly peer: string;
  readonly problem: string | undefined;
  /** The last pass keeps failing, and the service is down meanwhile. */
  readonly hasFailed: boolean;
}

/** A layer lasts while its service is unchanged, and no operator restarts it. */
export function layerVersionOf(
  app: App,
  { service, release, restarts }: Omit<Placement, 'id' | 'peer' | 'instead'>,
): string {
  const stored = releaseOf(app, release)?.services.find(({ name }) => name === service);

  return `${stored?.layerSince ?? stored?.unchangedSince ?? release}.${restarts}`;
}

export function layerOrdersOf(
  self: string,
  app: App,
  placed: AppPlacements,
  hosts: readonly Host[],
): readonly LayerOrder[] {
  return Object.entries(placed.layers ?? {}).flatMap(([service, { name, peer, transfer }]): LayerOrder[] => {
    if (peer === self) return [{ name }];
    if (transfer?.to !== self) return [];

    const relay = hosts.find((host) => host.peer === peer)?.relay ?? '';
    const image = serviceOf(app, service)?.container?.image?.digest;
    return [{ name, source: { transfer: transfer.id, peer, relay, isFinal: transfer.isFinal ?? false, image } }];
  });
}

/** Returns the name of the layer that an instance continues, or why it must wait for that. */
export function layerUseOf(
  app: App,
  placed: AppPlacements,
  instance: Placement,
): { readonly layer?: string; readonly reasonToWait?: string } {
  const layer = entryOf(placed.layers ?? {}, instance.service);
  const isOfLayer = (one: Placement): boolean =>
    one.service === instance.service && one.peer === instance.peer && layerVersionOf(app, one) === layer?.version;
  if (layer === undefined || placed.instances.find(isOfLayer) !== instance) return {};

  if (layer.peer === instance.peer) return { layer: layer.name };
  return layer.transfer?.to === instance.peer ? { reasonToWait: `it copies its files from ${layer.peer}` } : {};
}

/** Returns the hosts that can take the layer of a service from a peer. */
export function successorsOf(
  peer: string,
  service: StoredService | undefined,
  hosts: readonly Host[],
): readonly Host[] {
  return hosts.filter((host) => host.peer !== peer && !host.isLeaving && host.layers && canRunOn(service, host));
}

/** Returns the layers that their peers are handing over, or are about to, with the last problem of each transfer. */
export function leavingLayersOf(
  app: App,
  { layers = {} }: AppPlacements,
  hosts: readonly Host[],
): readonly LeavingLayer[] {
  return Object.entries(layers).flatMap(([service, { name, peer, transfer }]) => {
    const report = hosts.find((host) => host.peer === transfer?.to)?.layers?.find((one) => one.name === name);
    const isLeaving = hosts.some((host) => host.peer === peer && host.isLeaving);
    const isDue = isLeaving && successorsOf(peer, serviceOf(app, service), hosts).length > 0;

    return transfer !== undefined || isDue
      ? { service, peer, problem: report?.problem, hasFailed: report?.state === 'failed' }
      : [];
  });
}

function serviceOf(app: App, name: string): StoredService | undefined {
  return releaseOf(app, baseOf(app))?.services.find((one) => one.name === name);
}
