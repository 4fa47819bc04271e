import {
  type Infer,
  type Key,
  key,
  list,
  prefixRange,
  type Range,
  record,
  u8,
} from '../../../foundation/base/index.ts';

/** The number of members for cells with keys of a prefix, if there are enough peers; odd. */
export const degree = record({ prefix: key, replicas: u8 });
export type ReplicationFactor = Infer<typeof degree>;

/** The settings of all prefixes that contain a cell, in order: each prefix begins with the one before. */
export const replicationFactors = list(degree);
export type Degrees = Infer<typeof replicationFactors>;

export const degreesAllowed: readonly number[] = [1, 3, 5, 7];

/** The number of members for a cell: the setting of the longest prefix, or the default. */
export function replicasFor(configured: Degrees, usual: number): number {
  return configured.at(-1)?.replicas ?? usual;
}

/** The settings after a change for one prefix; undefined removes its setting. */
export function withDegree(configured: Degrees, prefix: Key, replicas: number | undefined): Degrees {
  const others = configured.filter((one) => one.prefix !== prefix);
  if (replicas === undefined) return others;
  return [...others, { prefix, replicas }].sort((a, b) => a.prefix.length - b.prefix.length);
}

export function sameDegrees(a: Degrees, b: Degrees): boolean {
  return a.length === b.length && a.every(({ prefix, replicas }, i) => isDegree(b[i], prefix, replicas));
}

/**
 * The split point, strictly within the range, that separates keys of a prefix from others; undefined if all keys are on
 * one side.
 */
export function borderOf(prefix: Key, { from, to }: Range): Key | undefined {
  const { from: begin, to: end } = prefixRange(prefix);
  if (from < begin && (to === undefined || begin < to)) return begin;
  return end !== undefined && from < end && (to === undefined || end < to) ? end : undefined;
}

function isDegree(one: ReplicationFactor | undefined, prefix: Key, replicas: number): boolean {
  return one?.prefix === prefix && one.replicas === replicas;
}
