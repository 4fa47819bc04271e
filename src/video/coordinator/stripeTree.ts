import { assert, type Random } from '../../foundation/base/index.ts';
import { auction, type Lot, type Offer } from './auction.ts';
import {
  budgetSlack,
  candidatesMax,
  climbMsMin,
  displacementPrice,
  failuresMax,
  halfValueMs,
  moversMax,
  passesMax,
  rowsPerClimber,
  rowsPerSeed,
  successRateMin,
} from './limits.ts';
import { Row } from './member.ts';
import type { Reachability } from './reachability.ts';

/** A slot of a parent: free, or taken by a child that a stronger bidder may displace. */
interface Slot extends Lot<Row> {
  readonly parent: Row;
  readonly child: Row | undefined;
}

/** The rows that bid, each with the highest delay that it accepts. */
type Bids = Map<Row, number>;

/** Assigns the parents of one stripe of one rendition. The rows form trees below the origin (TV-5). */
export class StripeTree {
  readonly rows = new Set<Row>();
  readonly #random: Random;
  readonly #reachability: Reachability;

  constructor(random: Random, reachability: Reachability) {
    this.#random = random;
    this.#reachability = reachability;
  }

  remove(row: Row): void {
    this.rows.delete(row);
    row.attach(undefined);
    for (const child of row.children) child.attach(undefined);
  }

  /** Gives every row a parent. The origin keeps `originSlots` children, and takes more if no viewer can. */
  round(originSlots: number): void {
    const seeds = [...this.rows].filter(({ parent }) => parent === 'origin');
    for (const seed of seeds) seed.updateDelays();
    this.#detachOverdue();
    this.#auction(this.#climbers(), false);

    let missingSeeds = originSlots - seeds.length;
    let isSpilling = false;
    for (let pass = 0, orphans = this.#orphans(); orphans.length > 0; pass++, orphans = this.#orphans()) {
      const bids = new Map(orphans.map((row) => [row, row.member.report.budgetMs]));
      if (missingSeeds <= 0 && pass < passesMax && this.#auction(bids, isSpilling)) continue;

      isSpilling = !isSpilling && missingSeeds <= 0;
      if (isSpilling) continue;

      const count = pass < passesMax ? Math.max(missingSeeds, orphans.length / rowsPerSeed) : orphans.length;
      for (const row of orphans.sort((a, b) => b.strength - a.strength).slice(0, Math.ceil(count)))
        row.attach('origin');
      missingSeeds = 0;
    }

    this.#auction(this.#surplusSeeds(seeds, originSlots), true);
  }

  #orphans(): Row[] {
    return [...this.rows].filter(({ parent }) => parent === undefined);
  }

  /** Detaches the rows that get the stripe too late, and the weakest children of a parent with too many. */
  #detachOverdue(): void {
    const isLate = (row: Row): boolean =>
      Number.isFinite(row.delayMs) && row.delayMs > row.member.report.budgetMs * budgetSlack;
    for (const row of this.rows) {
      if (row.parent instanceof Row && isLate(row) && !isLate(row.parent)) row.attach(undefined);
      const surplus = row.member.usedSlots - row.member.slots;
      if (surplus <= 0 || row.children.size === 0) continue;
      const weakest = [...row.children].sort((a, b) => a.strength - b.strength).slice(0, surplus);
      for (const child of weakest) child.attach(undefined);
    }
  }

  /** Returns bids for some strong rows deep in the trees. A viewer gets its first place before its uplink is measured. */
  #climbers(): Bids {
    const drawn = [...this.rows]
      .filter(({ strength, delayMs }) => strength > 0 && delayMs > climbMsMin && Number.isFinite(delayMs))
      .map((row) => ({ row, rank: row.strength * row.delayMs * this.#random.fraction() }))
      .sort((a, b) => b.rank - a.rank)
      .slice(0, Math.floor(this.rows.size / rowsPerClimber));
    return new Map(drawn.map(({ row }) => [row, row.delayMs - climbMsMin]));
  }

  /** Returns bids for the children of the origin beyond its slots. Those with the largest subtrees stay. */
  #surplusSeeds(seeds: readonly Row[], originSlots: number): Bids {
    if (seeds.length <= originSlots) return new Map();
    const measured = seeds.map((row) => ({ row, ...row.measure() })).sort((a, b) => b.size - a.size);
    const movers = this.#random.shuffle(measured.slice(originSlots)).slice(0, moversMax);
    return new Map(movers.map(({ row, slackMs }) => [row, slackMs]));
  }

  /** Runs one auction. With `isSpilling`, viewers also offer slots outside their home stripe. False if nothing moved. */
  #auction(bids: Bids, isSpilling: boolean): boolean {
    if (bids.size === 0) return false;

    const parents = this.#parents(isSpilling);
    const free = parents.filter(({ member }) => member.usedSlots < member.slots);
    const slots = new Map<Row, readonly Slot[]>();
    const offers = new Map<Row, Offer<Row>[]>();

    for (const [row, delayMsMax] of bids) {
      if (row.member.failures >= failuresMax) continue;

      const mayDisplace = row.parent !== 'origin' && row.strength > 0;
      const candidates = new Set([...this.#sample(free), ...(mayDisplace ? this.#sample(parents) : [])]);
      const acceptable: Offer<Row>[] = [];
      for (const parent of candidates) {
        const value = parent.childDelayMs <= delayMsMax ? this.#valueOf(row, parent) : 0;
        if (value === 0 || row.contains(parent)) continue;
        const all = slots.get(parent) ?? this.#slotsOf(parent);
        slots.set(parent, all);
        acceptable.push({ value, lots: mayDisplace ? all : all.filter(({ child }) => child === undefined) });
      }

      offers.set(row, acceptable.sort((a, b) => b.value - a.value).slice(0, candidatesMax));
    }

    auction(offers);
    const won: Slot[] = [];
    for (const all of slots.values()) for (const slot of all) if (slot.winner !== undefined) won.push(slot);
    return this.#apply(won, bids);
  }

  /** Returns the rows that offer slots, the earliest first. */
  #parents(isSpilling: boolean): readonly Row[] {
    const found: { row: Row; delayMs: number }[] = [];
    for (const row of this.rows) {
      const { delayMs, member, stripe } = row;
      if (Number.isFinite(delayMs) && (isSpilling || member.home === stripe) && member.slots > 0)
        found.push({ row, delayMs: row.childDelayMs });
    }
    return found.sort((a, b) => a.delayMs - b.delayMs).map(({ row }) => row);
  }

  /** An earlier move may have made a slot late, cut it off, or put it below its winner. That winner bids again. */
  #apply(slots: readonly Slot[], bids: Bids): boolean {
    let hasMoved = false;
    for (const { winner, parent, child } of slots) {
      if (winner === undefined || parent.childDelayMs > bids.get(winner)! || winner.contains(parent)) continue;
      // The subtree of a seed may have grown in this auction.
      if (winner.parent === 'origin' && parent.childDelayMs > winner.measure().slackMs) continue;

      child?.attach(undefined);
      winner.attach(parent);
      assert(parent.member.usedSlots <= parent.member.slots, 'TV-5: a parent has more children than slots');
      hasMoved = true;
    }
    return hasMoved;
  }

  /** Returns up to `candidatesMax` rows, those at the front of the list more often. */
  #sample(rows: readonly Row[]): readonly Row[] {
    if (rows.length <= candidatesMax) return rows;
    return Array.from({ length: candidatesMax }, () => rows[Math.floor(this.#random.fraction() ** 2 * rows.length)]!);
  }

  #slotsOf(parent: Row): Slot[] {
    const { slots, usedSlots } = parent.member;
    if (usedSlots > slots) return [];

    const found: Slot[] = [];
    for (let i = usedSlots; i < slots; i++) found.push({ price: 0, child: undefined, parent, winner: undefined });
    for (const child of parent.children) {
      const price = (1 + child.strength) * qualityOf(parent) + displacementPrice;
      found.push({ price, child, parent, winner: undefined });
    }

    return found;
  }

  /** A strong row gains most from an early slot, because its children gain too. 0: the pair cannot connect. */
  #valueOf({ member, strength }: Row, parent: Row): number {
    const chance = this.#reachability.rate(member, parent.member);
    if (chance < successRateMin || member.avoids(parent.member)) return 0;
    return (1 + strength) * qualityOf(parent) * chance;
  }
}

/** From 1 at the origin towards 0. */
function qualityOf(parent: Row): number {
  return halfValueMs / (halfValueMs + parent.childDelayMs);
}
