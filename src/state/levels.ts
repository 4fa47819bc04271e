/**
 * The feature levels from which a cell computes something in another way (docs/internals/upgrade.md). Below them its
 * results are those of the released programs (UP-3).
 */
export const levelWithWaiters = 3;
export const levelWithManySessions = 3;
export const levelWithEvenRounding = 3;
export const levelWithBulkRemoval = 3;
/** Long names, the rank index of sorted sets, and renaming without a copy (docs/internals/collections.md). */
export const levelWithLargeCollections = 6;
/** Answers above the size of a message (docs/internals/large-answers.md). */
export const levelWithLargeAnswers = 6;
/** From this level on resume tokens name their system, and ids of operations are signed for their user. */
export const levelOfBoundIds = 3;
