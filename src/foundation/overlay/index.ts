/**
 * A structured overlay for your own protocols: a relaxed ring with lookups and merging, broadcast and range queries,
 * size estimation, network coordinates and a spatial index. `createOverlay` assembles one node. Its components are
 * exported too, for other assemblies. They run with real sockets and in the simulator.
 */
export type { Key, Range } from '../base/index.ts';
export {
  Aggregates,
  Aggregator,
  type AggregatorInit,
  type AverageView,
  approachProtocol,
  averageProtocol,
  type Coordinate,
  distanceProtocol,
  type Estimate,
  gapBetween,
  type LoadSample,
  type Located,
  NetworkCoordinates,
  type NetworkCoordinatesInit,
  RingNeighbours,
  RoundTripEstimates,
  roundTripMs,
  Sampler,
  type SamplerInit,
  Sampling,
  samplingProtocol,
  TMan,
  type TManInit,
} from './gossip/index.ts';
export {
  type Answer,
  allKeys,
  arc,
  type Delivered,
  type Gathered,
  groupProtocol,
  type KeySet,
  keySetOf,
  type Message,
  Multicast,
  MulticastPeer,
  type MulticastPeerInit,
} from './multicast/index.ts';
export { createOverlay, type Overlay, type OverlayOptions } from './overlay.ts';
export {
  type Arity,
  type Contact,
  type Found,
  isWithin,
  type Manner,
  type MergingPace,
  type Phase,
  type Place,
  type Replaced,
  Ring,
  type RingInit,
  RingPeer,
  type RingPeriods,
  type RingView,
  type RingWorld,
  ringProtocol,
  type Surroundings,
} from './ring/index.ts';
export { SizeEstimates } from './sizeEstimator.ts';
export {
  type Axis,
  type Box,
  type Entry,
  SpatialIndex,
  SpatialIndexPeer,
  type SpatialIndexPeerInit,
  type Within,
} from './spatialIndex/index.ts';
