import { attempt, type Key } from '../../../foundation/base/index.ts';
import type { PeerId } from '../../../foundation/membership/index.ts';
import type { CellLoad } from '../loadHistory.ts';
import type { PeerLoad } from '../peerLoads.ts';
import type { Snapshot } from '../snapshot.ts';

/**
 * The measurements of a peer in one minute, for the dry run of a policy and for plots. A line of JSON in its record.
 */
export interface Minute {
  /** Milliseconds since 1970. */
  readonly atMs: number;
  readonly peer: PeerId;
  readonly zone: string;
  readonly host: string;
  readonly load: PeerLoad;
  /** The cells that it leads: so each cell is stored once. */
  readonly cells: readonly CellMinute[];
}

export interface CellMinute {
  readonly cell: string;
  readonly from: Key;
  readonly members: readonly PeerId[];
  readonly bytes: number;
  readonly restedMs: number;
  readonly load: CellLoad;
  /** The cell below that it could be merged with, and its bytes. */
  readonly below?: { readonly cell: string; readonly bytes: number };
}

const hourMs = 3_600_000;

/** Returns the start of the ids of the records with the minutes of one hour. The id of the peer follows. */
export function hourId(atMs: number): string {
  return `${String(Math.floor(atMs / hourMs)).padStart(9, '0')}/`;
}

/** Returns the measurements in a snapshot, rounded. */
export function minuteOf({ self, cells }: Snapshot, own: PeerLoad, atMs: number): Minute {
  const led = cells.filter(({ isLedHere }) => isLedHere);
  const { id: peer, zone, host } = self;
  return {
    atMs,
    peer,
    zone,
    host,
    load: short(own),
    cells: led.map(({ cell, from, members, bytes, restedMs, load, below }) => {
      const about = { cell, from, members, bytes, restedMs: Math.round(restedMs), load: short(load) };
      return below === undefined ? about : { ...about, below };
    }),
  };
}

/** Three digits are enough for a load. Sizes stay as they are. */
function short<T extends object>(figures: T): T {
  const rounded = (value: unknown): unknown =>
    typeof value === 'number' && value < 1000 ? Number(value.toPrecision(3)) : value;
  return Object.fromEntries(Object.entries(figures).map(([name, value]) => [name, rounded(value)])) as T;
}

export function lineOfMinute(minute: Minute): string {
  return `${JSON.stringify(minute)}\n`;
}

/** The minutes in a record. A line that was cut is left out. */
export function minutesIn(text: string): readonly Minute[] {
  return text.split('\n').flatMap((line) => {
    return attempt(() => (line === '' ? [] : [JSON.parse(line) as Minute])) ?? [];
  });
}
