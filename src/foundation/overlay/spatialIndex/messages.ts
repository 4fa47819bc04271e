import { bytes, f64, type Infer, list, record, union, variant } from '../../base/index.ts';

/** A point and its value. */
export const entry = record({ point: list(f64), value: bytes });
export type Entry = Infer<typeof entry>;

/** All points between two corners, both included. If `from` is above `to` on an axis, the box wraps around its end. */
export const box = record({ from: list(f64), to: list(f64) });
export type Box = Infer<typeof box>;

/** A message to the holders of keys, sent by multicast. */
export const spaceMessage = union({
  insert: variant(1, { entries: list(entry) }),
  remove: variant(2, { entries: list(entry) }),
  find: variant(3, { box }),
});
export type SpaceMessage = Infer<typeof spaceMessage>;

export const entries = list(entry);
