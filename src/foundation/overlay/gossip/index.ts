/**
 * Gossip protocols: random samples of peers, averages over all peers, network coordinates, and neighbours on the ring.
 */
export { Aggregates, Aggregator, type AggregatorInit } from './aggregator.ts';
export type { AverageView } from './average.ts';
export { type Estimate, gapBetween, type LoadSample } from './loadEstimate.ts';
export { approachProtocol, averageProtocol, type Coordinate, distanceProtocol, samplingProtocol } from './messages.ts';
export { NetworkCoordinates, type NetworkCoordinatesInit, RoundTripEstimates } from './networkCoordinates.ts';
export { Sampler, type SamplerInit, Sampling } from './sampler.ts';
export { RingNeighbours, TMan, type TManInit } from './tman.ts';
export { type Located, roundTripMs } from './vivaldi.ts';
