import { assert, type Key } from '../../base/index.ts';
import { histogramClasses } from './limits.ts';
import type { Mass } from './messages.ts';

/** One peer's contribution to the averages of an epoch. */
export interface LoadSample {
  /** The fraction of the key space between its predecessor and itself. The mean of all gaps is 1 / peers. */
  readonly gap: number;
  /** Its load, in bytes or requests per second. Not negative. */
  readonly load: number;
}

/** The estimates about all peers. */
export interface Estimate {
  /** The number of the epoch. Estimates of the same epoch are approximately equal at all peers. */
  readonly epoch: number;
  /**
   * Whether the last exchanges of the epoch changed almost nothing. Until then the estimate of the previous epoch is
   * better.
   */
  readonly isSettled: boolean;
  readonly peers: number;
  readonly load: {
    readonly mean: number;
    readonly deviation: number;
    readonly least: number;
    readonly most: number;
    /** The fraction of peers in each class of load: below 1, from 1 to 4, from 4 to 16, and so on. */
    readonly histogram: readonly number[];
  };
}

/**
 * The number of peers is estimated from the mean gap. The usual method averages a single 1 among zeros, and would be
 * wrong if the peer with the 1 died; here a dead peer removes only its own sample.
 */
export function massOf({ gap, load }: LoadSample): Mass {
  assert(
    gap >= 0 && gap <= 1 && load >= 0,
    () => `a gap must be from 0 to 1 and a load must not be negative: ${gap}, ${load}`,
  );
  const histogram = Array.from({ length: histogramClasses }, (_, i) => (i === classOf(load) ? 1 : 0));
  return { means: [gap, load, load * load, ...histogram], least: load, most: load };
}

export function meanOf(a: Mass, b: Mass): Mass {
  return {
    means: a.means.map((one, i) => (one + b.means[i]!) / 2),
    least: Math.min(a.least, b.least),
    most: Math.max(a.most, b.most),
  };
}

export function estimateOf(epoch: number, { means, least, most }: Mass, isSettled: boolean): Estimate {
  const [gap = 1, mean = 0, square = 0, ...histogram] = means;
  const deviation = Math.sqrt(Math.max(0, square - mean * mean));
  return { epoch, isSettled, peers: gap > 0 ? 1 / gap : 1, load: { mean, deviation, least, most, histogram } };
}

function classOf(load: number): number {
  const found = load < 1 ? 0 : Math.floor(Math.log2(load) / 2) + 1;
  return Math.min(found, histogramClasses - 1);
}

/** Number of base-256 digits that fit in a double. */
const digits = 7;

/**
 * The fraction of the key space from one key clockwise to another. Keys are read as fractions 0.x1x2x3... in base 256.
 */
export function gapBetween(from: Key, to: Key): number {
  const gap = fractionOf(to) - fractionOf(from);
  return gap > 0 ? gap : gap + 1;
}

function fractionOf(key: Key): number {
  let fraction = 0;
  let scale = 1 / 256;
  for (let i = 0; i < Math.min(digits, key.length); i++) {
    fraction += key.charCodeAt(i) * scale;
    scale /= 256;
  }
  return fraction;
}
