/**
 * The keys after one position up to another, as integers below the size of the key space. Equal positions mean all
 * keys.
 */
export interface KeyShare {
  readonly behind: number;
  readonly upTo: number;
}

/** The size of a key share, as a fraction of the key space. */
export function shareOf({ behind, upTo }: KeyShare, size: number): number {
  const keys = (upTo - behind + size) % size;
  return (keys === 0 ? size : keys) / size;
}

/** The fractions of the key space with several holders, and without any. */
export function coverageOf(
  keyShares: readonly KeyShare[],
  size: number,
): { readonly twice: number; readonly never: number } {
  const ends = [...new Set(keyShares.flatMap(({ behind, upTo }) => [behind, upTo]))].sort((a, b) => a - b);
  if (ends.length === 0) return { twice: 0, never: 1 };

  let twice = 0;
  let never = 0;
  for (const [i, end] of ends.entries()) {
    const before = ends[i - 1] ?? ends.at(-1)!;
    const holders = keyShares.filter((one) => isWithin(one, end)).length;
    const share = shareOf({ behind: before, upTo: end }, size);
    if (holders > 1) twice += share;
    if (holders === 0) never += share;
  }

  return { twice, never };
}

function isWithin({ behind, upTo }: KeyShare, key: number): boolean {
  if (behind === upTo) return true;
  return behind < upTo ? behind < key && key <= upTo : behind < key || key <= upTo;
}
