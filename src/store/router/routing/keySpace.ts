import { fullRange, type Range, reservedFrom, userEnd } from '../../../foundation/base/index.ts';
import { type CellHint, isReservedCell } from '../../cell/index.ts';

/** The part of the key space that a router serves. */
export interface KeySpace {
  readonly whole: Range;
  /** The hint as this part sees it; undefined if the cell belongs to the other part. */
  adapt(hint: CellHint): CellHint | undefined;
}

/** The keys of users. Nothing of the reserved keys can be seen through it. */
export const userKeys: KeySpace = {
  whole: fullRange,
  adapt: (hint) => (isReservedCell(hint) ? undefined : { ...hint, to: userEnd(hint.to) }),
};

/** The system's own records. Their cell exists when every peer knows feature level 2. */
export const reservedKeys: KeySpace = {
  whole: { from: reservedFrom, to: undefined },
  adapt: (hint) => (isReservedCell(hint) ? hint : undefined),
};
