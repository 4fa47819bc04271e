/**
 * An index of points in two or more dimensions. It uses the order of the ring's keys, and finds all points in a box.
 */

export type { Box, Entry } from './messages.ts';
export { type Axis, boxCovers, MortonCurve } from './mortonCurve.ts';
export { SpatialIndex, SpatialIndexPeer, type SpatialIndexPeerInit, type Within } from './spatialIndex.ts';
