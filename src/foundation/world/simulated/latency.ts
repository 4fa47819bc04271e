import { assert, type Random } from '../../base/index.ts';

/** A host as a latency function sees it. `index` counts from 0 in the order in which hosts were added. */
export interface Place {
  readonly name: string;
  readonly index: number;
}

/** The time that a frame takes from one host to another, in milliseconds. Called for each frame. */
export type Latency = (from: Place, to: Place, random: Random) => number;

/** The same latency for every frame, in milliseconds. */
export function constantLatency(ms: number): Latency {
  return () => ms;
}

/** Uniformly distributed from `lowMs` (included) to `highMs` (excluded). */
export function uniformLatency(lowMs: number, highMs: number): Latency {
  return (_from, _to, random) => lowMs + random.fraction() * (highMs - lowMs);
}

/**
 * Half of the frames take less than the median. `sigma` is the standard deviation of the logarithm: 0.5 gives a long
 * tail.
 */
export function logNormalLatency(medianMs: number, sigma: number): Latency {
  return (_from, _to, random) => {
    const radius = Math.sqrt(-2 * Math.log(1 - random.fraction()));
    return medianMs * Math.exp(sigma * radius * Math.cos(2 * Math.PI * random.fraction()));
  };
}

/** The position of a host in a space of measured delays, as computed by Vivaldi (Dabek and others 2004). */
export interface Coordinate {
  /** In milliseconds. All coordinates have the same number of dimensions. */
  readonly position: readonly number[];
  /** The delay of the host's own network access, added to the distance. */
  readonly heightMs: number;
}

/** The one-way delay between two places: half of the round trip that their coordinates predict. */
export function delayBetween(a: Coordinate, b: Coordinate): number {
  assert(a.position.length === b.position.length, 'both coordinates must have the same number of dimensions');
  const squares = a.position.reduce((sum, at, i) => sum + (at - b.position[i]!) ** 2, 0);
  return (Math.sqrt(squares) + a.heightMs + b.heightMs) / 2;
}

/** The delays between all pairs of places: `matrix[i][j]` is the one-way delay from i to j in milliseconds. */
export function matrixOf(places: readonly Coordinate[]): readonly (readonly number[])[] {
  return places.map((from) => places.map((to) => (from === to ? 0 : delayBetween(from, to))));
}

/**
 * Takes latencies from a matrix. Host i has row i modulo the size of the matrix. `jitter` is the largest random part
 * that is added to a delay, as a fraction of it.
 */
export function matrixLatency(matrix: readonly (readonly number[])[], jitter = 0.1): Latency {
  const { length } = matrix;
  assert(length > 0 && matrix.every((row) => row.length === length), 'a matrix of delays must be square');
  return (from, to, random) => matrix[from.index % length]![to.index % length]! * (1 + random.fraction() * jitter);
}
