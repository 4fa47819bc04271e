/** Latencies are counted in buckets, four for each doubling: the first one ends at a quarter of a millisecond. */
export const latencyBuckets = 64;
const firstMs = 0.25;
const perDoubling = 4;

export function bucketOf(ms: number): number {
  if (ms <= firstMs) return 0;
  return Math.min(latencyBuckets - 1, Math.ceil(Math.log2(ms / firstMs) * perDoubling));
}

/** Returns a quantile of the latencies in milliseconds; 0 without responses. */
export function quantile(buckets: readonly number[], share: number): number {
  const total = countIn(buckets);
  if (total === 0) return 0;

  let left = share * total;
  for (const [i, count] of buckets.entries()) {
    if (count >= left) return endOf(i - 1) + (endOf(i) - endOf(i - 1)) * (left / count);
    left -= count;
  }

  return endOf(latencyBuckets - 1);
}

export function countIn(buckets: readonly number[]): number {
  return buckets.reduce((sum, count) => sum + count, 0);
}

export function endOf(bucket: number): number {
  return bucket < 0 ? 0 : firstMs * 2 ** (bucket / perDoubling);
}
