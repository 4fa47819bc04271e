import {
  type Bytes,
  bytes,
  list,
  mapped,
  optional,
  record,
  type Schema,
  sharedBytes,
  text,
  union,
  variant,
  varint,
} from '../../foundation/base/index.ts';
import type { Stamp } from './disk.ts';
import type { Change } from './geometry.ts';

/** From the primary to a copy, which executes them in order, and replies to each. */
export type CopyRequest =
  | { readonly kind: 'write'; readonly changes: readonly Change[] }
  | { readonly kind: 'stamp'; readonly regions: readonly number[]; readonly stamp: Stamp }
  | { readonly kind: 'compare'; readonly region: number }
  | { readonly kind: 'read'; readonly extent: number }
  /** `mayWait` is not sent: no flush waits for this copy, so its link may collect several requests. */
  | { readonly kind: 'sync'; readonly mayWait?: boolean }
  | { readonly kind: 'beginRepair' | 'endRepair' };

export type CopyReply =
  /** For `beginRepair`. */
  | { readonly kind: 'stamps'; readonly stamps: ReadonlyMap<number, Stamp> }
  /** For `compare`: one digest for each extent, and then a label. Version 0.6.0 sends none, and ignores it. */
  | { readonly kind: 'digests'; readonly digests: readonly string[] }
  /** For `read`. */
  | { readonly kind: 'extent'; readonly bytes: Bytes }
  | { readonly kind: 'done' };

/** Stands for the digest of an extent with a damaged sector. It equals that of no other copy. */
export function damagedDigestOf(peer: string): string {
  return `damaged on ${peer}`;
}

/** Says which history the digests of a copy belong to, and whether checksums vouch for them (VOL-18). */
export function labelOf(lineage: string, hasChecksums: boolean): string {
  return `${lineage} ${hasChecksums ? 'with' : 'without'} checksums`;
}

const change = record({ offset: varint, length: varint, bytes: optional(sharedBytes) }) as Schema<Change>;

export const copyRequest: Schema<CopyRequest> = union({
  write: variant(1, { changes: list(change) }),
  stamp: variant(2, { regions: list(varint), stamp: text }),
  compare: variant(3, { region: varint }),
  read: variant(4, { extent: varint }),
  sync: variant(5, {}),
  beginRepair: variant(6, {}),
  endRepair: variant(7, {}),
});

/** Many regions share a stamp, so each stamp is sent once. */
const stamps: Schema<ReadonlyMap<number, Stamp>> = mapped(
  list(record({ stamp: text, regions: list(varint) })),
  (groups): ReadonlyMap<number, Stamp> =>
    new Map(groups.flatMap(({ stamp, regions }) => regions.map((region) => [region, stamp] as const))),
  (all) => {
    const groups = new Map([...all.values()].map((stamp) => [stamp, { stamp, regions: [] as number[] }]));
    for (const [region, stamp] of all) groups.get(stamp)!.regions.push(region);

    return [...groups.values()];
  },
);

export const copyReply: Schema<CopyReply> = union({
  stamps: variant(1, { stamps }),
  digests: variant(2, { digests: list(text) }),
  extent: variant(3, { bytes }),
  done: variant(4, {}),
});

export interface LinkListener<Message> {
  onMessage(message: Message): void;
  onClose(): void;
}

/** One end of an ordered stream, which may break or fall silent. After `close` it sends nothing and calls no listener. */
export interface Link<Sent, Received> {
  listen(listener: LinkListener<Received>): void;
  send(message: Sent): void;
  close(): void;
}
