import { type Infer, text, union, variant, varint } from '../../foundation/base/index.ts';

/**
 * The merge in which a cell takes part, according to its log. `merging`: it will take over the cell above it, if that
 * cell seals itself in the given epoch and does not change its configuration before. `sealed`: its log has ended, and
 * the cell below continues with its keys.
 */
export const stage = union({
  merging: variant(1, { upper: text, upperEpoch: varint }),
  /**
   * `nonce` is random, chosen by the leader that proposed the seal. Two logs with the same seal are identical up to it.
   */
  sealed: variant(2, { lower: text, lowerEpoch: varint, nonce: text }),
});
export type MergeStage = Infer<typeof stage>;
