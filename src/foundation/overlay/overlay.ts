import type { Key } from '../base/index.ts';
import type { Context, InsideRequired, Outside, Ports } from '../component/index.ts';
import type { Address, Links, Platform, Protocols } from '../world/index.ts';
import {
  Aggregator,
  averageProtocol,
  distanceProtocol,
  NetworkCoordinates,
  type RoundTripEstimates,
} from './gossip/index.ts';
import { groupProtocol, type Multicast, MulticastPeer } from './multicast/index.ts';
import { type Contact, type Ring, RingPeer, type RingPeriods, ringProtocol } from './ring/index.ts';
import { RingSampler } from './ringSampler.ts';
import { type SizeEstimates, SizeEstimator } from './sizeEstimator.ts';
import { type Axis, type SpatialIndex, SpatialIndexPeer } from './spatialIndex/index.ts';

/** The settings of one node. A program's `ProgramInit` has the required ones. */
export interface OverlayOptions<P extends Protocols = Protocols> {
  readonly platform: Platform;
  /**
   * The nodes through which this one joins. It starts a new ring if the list is empty or begins with its own address.
   */
  readonly peers: readonly Address[];
  /** The unique position on the ring. Default: eight random bytes that stay the same for a data folder. */
  readonly position?: Key;
  /** The axes of the spatial index, the same on all nodes. Default: longitude and latitude in degrees. */
  readonly axes?: readonly Axis[];
  /** Default: a node checks its successor every second, and its pointers every five seconds. */
  readonly ringPeriods?: RingPeriods;
  /** Time between two exchanges for the size estimate, the same on all nodes. An epoch has 30. Default: 1,000. */
  readonly averageEveryMs?: number;
  /** Time between two measurements for the network coordinate. Default: 1,000. */
  readonly measureEveryMs?: number;
  /** Your own protocols, which share the transport of the overlay. Use tags from 100 on. */
  readonly protocols?: P;
}

/** The ports of one node: send requests with `emit`, and handle indications with `on`. */
export interface Overlay<P extends Protocols = Protocols> {
  readonly self: Contact;
  /** Lookups, neighbours, the phase, and the merge of rings. */
  readonly ring: InsideRequired<typeof Ring>;
  /** Messages and questions to the holders of all keys or of some. The topic `space` belongs to the spatial index. */
  readonly multicast: InsideRequired<typeof Multicast>;
  readonly size: InsideRequired<typeof SizeEstimates>;
  readonly coordinates: InsideRequired<typeof RoundTripEstimates>;
  readonly space: InsideRequired<typeof SpatialIndex>;
  readonly links: InsideRequired<typeof Links>;
  /** The port of each protocol in the option `protocols`, under the same name. */
  readonly network: { readonly [K in keyof P]: InsideRequired<P[K]['port']> };
}

const overlayProtocols = {
  ring: ringProtocol,
  groups: groupProtocol,
  averages: averageProtocol,
  distances: distanceProtocol,
};
const globe: readonly Axis[] = [
  { low: -180, high: 180 },
  { low: -90, high: 90 },
];

/**
 * Creates the components of one node as children of the calling component, and returns their ports. Call it once in
 * `setup`. It creates the transport of the platform.
 */
export function createOverlay<P extends Protocols = Record<never, never>>(
  { create, connect, attach }: Pick<Context<Ports, Ports>, 'create' | 'connect' | 'attach'>,
  options: OverlayOptions<P>,
): Overlay<P> {
  const { platform, peers, axes = globe } = options;
  const { world, address } = platform;
  const self = { id: options.position ?? keyOfHex(platform.identity.incarnation), address };
  const isFirst = (peers[0] ?? address) === address;
  const [contact, ...others] = isFirst ? [] : peers.filter((one) => one !== address);
  const own = Object.entries(options.protocols ?? {});
  // The prefix keeps the names of the caller's protocols apart from those of the overlay.
  const prefixed = Object.fromEntries(own.map(([name, protocol]) => [`own ${name}`, protocol]));
  const transport = create(platform.transport({ ...prefixed, ...overlayProtocols })).provides;

  const ring = create(RingPeer, { world, self, contact, others, periods: options.ringPeriods });
  connect(transport.ring, ring.requires.network);
  connect(transport.links, ring.requires.links);

  const multicast = create(MulticastPeer, { world, address });
  connect(transport.groups, multicast.requires.network);
  connect(transport.links, multicast.requires.links);

  const space = create(SpatialIndexPeer, { axes });
  connect(multicast.provides.groups, space.requires.groups);

  const sampler = create(RingSampler, world);
  const aggregator = create(Aggregator, { world, isFirst, everyMs: options.averageEveryMs });
  connect(transport.averages, aggregator.requires.network);
  connect(sampler.provides.sampling, aggregator.requires.sampling);
  const size = create(SizeEstimator);
  connect(aggregator.provides.aggregates, size.requires.aggregates);

  const coordinates = create(NetworkCoordinates, { world, everyMs: options.measureEveryMs });
  connect(transport.distances, coordinates.requires.network);
  connect(sampler.provides.sampling, coordinates.requires.sampling);

  for (const user of [multicast, space, sampler, size]) connect(ring.provides.ring, user.requires.ring);
  const byName = transport as unknown as Record<string, Outside<Protocols[string]['port'], '+'>>;
  return {
    self,
    ring: attach(ring.provides.ring),
    multicast: attach(multicast.provides.groups),
    size: attach(size.provides.size),
    coordinates: attach(coordinates.provides.distances),
    space: attach(space.provides.space),
    links: attach(transport.links),
    network: Object.fromEntries(own.map(([name]) => [name, attach(byName[`own ${name}`]!)])) as Overlay<P>['network'],
  };
}

function keyOfHex(digits: string): Key {
  return digits.replace(/../g, (pair) => String.fromCharCode(Number.parseInt(pair, 16)));
}
