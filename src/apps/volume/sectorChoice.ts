import { type Bytes, bytesEqual } from '../../foundation/base/index.ts';

/** One sector or extent on the primary, on the other copy with all flushed writes, and on a third one of any age. */
export interface Versions {
  readonly own: Bytes;
  readonly witness: Bytes;
  readonly third: Bytes | undefined;
}

export interface Choice {
  readonly bytes: Bytes;
  /** Whether two copies vouch for it. */
  readonly isDecided: boolean;
}

/** VOL-18: chooses each sector of an extent for which no copy has checksums. */
export function chooseSectors({ own, witness, third }: Versions, sectorBytes: number): Choice {
  const bytes = new Uint8Array(own.length);
  let isDecided = true;

  for (let at = 0; at < own.length; at += sectorBytes) {
    const sectorOf = (extent: Bytes): Bytes => extent.subarray(at, at + sectorBytes);
    const choice = chooseSector({ own: sectorOf(own), witness: sectorOf(witness), third: third && sectorOf(third) });

    bytes.set(choice.bytes, at);
    isDecided &&= choice.isDecided;
  }

  return { bytes, isDecided };
}

/** Zeros have no vote: a copy that is behind has the same ones as a disk that has lost a sector. */
function chooseSector({ own, witness, third }: Versions): Choice {
  if (bytesEqual(own, witness)) return { bytes: own, isDecided: true };

  const hasVote = third !== undefined && !isZero(third);
  if (hasVote && (bytesEqual(third, own) || bytesEqual(third, witness))) return { bytes: third, isDecided: true };

  const mayBeLost = isZero(own) && (third === undefined || hasVote);
  return { bytes: mayBeLost ? witness : own, isDecided: false };
}

function isZero(bytes: Bytes): boolean {
  return bytes.every((byte) => byte === 0);
}
