/** A damaged sector keeps the number of its write for the checker, with these bits added. */
const lostBit = 1 << 28;
const damagedBit = 1 << 29;
const checksumBit = 1 << 30;

export function damaged(value: number, hasChecksum: boolean): number {
  return value | damagedBit | (hasChecksum ? checksumBit : 0);
}

export function isDamaged(value: number): boolean {
  return (value & damagedBit) !== 0;
}

/** Returns the mark of a damaged sector that no copy has. A real one is the same for all sectors. */
export function markedLost(value: number): number {
  return value | lostBit;
}

export function isLost(value: number): boolean {
  return (value & lostBit) !== 0;
}

/** Whether the disk notices the damage. */
export function failsChecksum(value: number): boolean {
  return (value & checksumBit) !== 0;
}

export function withoutChecksum(value: number): number {
  return value & ~checksumBit;
}

export function undamaged(value: number): number {
  return value & ~(lostBit | damagedBit | checksumBit);
}

/** A check of the file system notices damage only in these sectors. */
export function isMetadata(sector: number): boolean {
  return sector % 2 === 0;
}
