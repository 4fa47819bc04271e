import { type Infer, key, text, union, variant, varint } from '../../foundation/base/index.ts';

/** An admin request to the leader of a cell. Tags are never reused. */
export const arrangement = union({
  /** Sets the number of replicas for the cells whose keys all have this prefix. 0 removes the setting of the prefix. */
  degree: variant(1, { prefix: key, replicas: varint }),
  /** A peer becomes a member in place of another one. Both are given by name or id. */
  move: variant(2, { from: text, to: text }),
  /** Makes this member the leader. It is given by name or id. */
  lead: variant(3, { peer: text }),
});
export type AdminRequest = Infer<typeof arrangement>;
