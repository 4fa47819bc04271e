import { assert, type Random } from '../../foundation/base/index.ts';

/** Draws random numbers, such as intervals in milliseconds. */
export type Distribution = (random: Random) => number;

/** Always the same value. */
export function constant(value: number): Distribution {
  return () => value;
}

/** Uniform from `low` (inclusive) to `high` (exclusive). */
export function uniform(low: number, high: number): Distribution {
  return (random) => low + random.fraction() * (high - low);
}

/** Exponential with the given mean: the time between events that happen independently of each other. */
export function exponential(mean: number): Distribution {
  return (random) => -Math.log(1 - random.fraction()) * mean;
}

/**
 * Normal, by the Box-Muller transform. It has no bounds, so the caller must cut off values that must not be negative.
 */
export function normal(mean: number, deviation: number): Distribution {
  return (random) => {
    const radius = Math.sqrt(-2 * Math.log(1 - random.fraction()));
    return mean + deviation * radius * Math.cos(2 * Math.PI * random.fraction());
  };
}

/**
 * Log-normal: half of the values are below the median. `sigma` is the standard deviation of the logarithm; 0.5 gives a
 * long tail.
 */
export function logNormal(median: number, sigma: number): Distribution {
  const logarithm = normal(Math.log(median), sigma);
  return (random) => Math.exp(logarithm(random));
}

/** Zipf: integers from 0 to `count` - 1, where i has the weight 1 / (i + 1)^skew. A few keys get most of the load. */
export function zipf(count: number, skew = 1): Distribution {
  assert(count >= 1, 'a Zipf distribution needs at least one number');
  const sums: number[] = [];
  let sum = 0;
  for (let i = 1; i <= count; i++) sums.push((sum += i ** -skew));

  return (random) => {
    const draw = random.fraction() * sum;
    let low = 0;
    let high = count - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (sums[middle]! <= draw) low = middle + 1;
      else high = middle;
    }

    return low;
  };
}
