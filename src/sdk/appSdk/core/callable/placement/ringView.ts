import {
  bool,
  type Infer,
  list,
  optional,
  record,
  text,
  union,
  variant,
  varint,
} from '../../../../../foundation/base/index.ts';
import type { RowAnswer } from '../../../../../store/command/index.ts';
import { memberKey, ringKey } from '../keys.ts';
import { rangeCount } from '../limits.ts';
import { decoded } from '../storedValues.ts';

/** A type as one instance serves it. */
const offer = record({
  type: text,
  /** Its version, and all that it upgrades from. */
  versions: list(text),
  calls: list(text),
  loads: list(record({ range: varint, load: varint })),
  awake: varint,
  /** A recent failure that no caller has seen, or that lasts. */
  problem: optional(text),
});
export type Offer = Infer<typeof offer>;

/** The lease of an instance. */
export const memberRecord = union({ member: variant(1, { isLeaving: bool, offers: list(offer) }) });
export type Member = Infer<typeof memberRecord>;

/** The owners of a type's ranges. `owner` is an index of `owners`, and `token` the decision that chose it. */
export const ringRecord = union({
  ring: variant(1, {
    owners: list(text),
    ranges: list(record({ owner: varint, token: varint })),
    decisions: varint,
    isHeld: bool,
  }),
});
export type Ring = Infer<typeof ringRecord>;

/** An instance that is alive and serves a type. */
export interface Server {
  readonly id: string;
  readonly isLeaving: boolean;
  readonly offer: Offer;
}

/** The leases and rings of an application, as one read has returned them. Invalid ones count as missing. */
export class RingView {
  readonly members = new Map<string, Member>();
  readonly rings = new Map<string, Ring>();
  readonly #versions = new Map<string, number>();

  constructor(rows: readonly RowAnswer[] = []) {
    for (const { key, value, version } of rows) {
      this.#versions.set(key, version);

      const member = key.startsWith(memberKey('')) ? decoded(memberRecord, value) : undefined;
      if (member !== undefined) this.members.set(key.slice(memberKey('').length), member);

      const ring = key.startsWith(ringKey('')) ? decoded(ringRecord, value) : undefined;
      if (ring?.ranges.length === rangeCount) this.rings.set(key.slice(ringKey('').length), ring);
    }
  }

  /** Returns the check that a ring is still as in this view. */
  checkOf(type: string): { readonly key: string; readonly version: number } {
    const key = ringKey(type);
    return { key, version: this.#versions.get(key) ?? 0 };
  }

  /** Returns the instance that a range is assigned to, even if its lease has expired. */
  assigneeOf(type: string, range: number): string | undefined {
    const ring = this.rings.get(type);
    return ring?.owners[ring.ranges[range]!.owner];
  }

  /** Undefined unless the range is assigned to an instance that is alive. */
  ownerOf(type: string, range: number): string | undefined {
    const assignee = this.assigneeOf(type, range);
    return assignee !== undefined && this.members.has(assignee) ? assignee : undefined;
  }

  serversOf(type: string): readonly Server[] {
    return [...this.members].flatMap(([id, { isLeaving, offers }]) =>
      offers.filter((one) => one.type === type).map((one) => ({ id, isLeaving, offer: one })),
    );
  }
}

export const allRanges: readonly number[] = Array.from({ length: rangeCount }, (_, range) => range);

/** Returns the ring after the next decision, which gives some ranges new owners. A new ring needs all of them. */
export function ringAfter(ring: Ring | undefined, moves: ReadonlyMap<number, string>): Ring {
  const decisions = (ring?.decisions ?? 0) + 1;
  const assignees = allRanges.map((range) => moves.get(range) ?? ring!.owners[ring!.ranges[range]!.owner]!);
  const owners = [...new Set(assignees)];

  const ranges = assignees.map((assignee, range) => ({
    owner: owners.indexOf(assignee),
    token: moves.has(range) ? decisions : ring!.ranges[range]!.token,
  }));
  return { kind: 'ring', owners, ranges, decisions, isHeld: ring?.isHeld ?? false };
}
