import type { Random } from '../../foundation/base/index.ts';
import { stripes } from '../stream/index.ts';
import { origin } from '../swarm/index.ts';
import { budgetSlack } from './limits.ts';
import { type Member, Row } from './member.ts';
import type { Reachability } from './reachability.ts';
import { StripeTree } from './stripeTree.ts';

/** The trees of all stripes of one live rendition. */
export class Forest {
  readonly #rendition: number;
  readonly #trees: readonly StripeTree[];
  /** The slots that are offered in each stripe, as of the last round and the rows added since. */
  readonly #homeSlots = stripes.map(() => 0);
  /** New rows whose viewers already have a parent, from an earlier coordinator or socket. */
  #claims: Row[] = [];

  constructor(rendition: number, random: Random, reachability: Reachability) {
    this.#rendition = rendition;
    this.#trees = stripes.map(() => new StripeTree(random, reachability));
  }

  /** Creates and removes the rows of a member to match its report. */
  update(member: Member): void {
    const owned = stripes.filter((stripe) => member.report.parents[stripe] !== undefined);
    const isNew = member.rows.size === 0;
    for (const row of member.rows.values()) if (!owned.includes(row.stripe)) this.#removeRow(row);
    for (const stripe of owned) {
      const known = member.rows.get(stripe);
      // If the viewer has missed an assignment, the next round repeats it.
      if (known !== undefined) known.told = member.report.parents[stripe]!;
      if (known !== undefined) continue;

      const row = new Row(member, stripe, member.report.parents[stripe]!);
      member.rows.set(stripe, row);
      this.#trees[stripe]!.rows.add(row);
      if (row.told !== '') this.#claims.push(row);
    }

    if (owned.length === 0 || (!isNew && owned.includes(member.home))) return;

    member.home = owned.reduce((best, one) => (this.#homeSlots[one]! < this.#homeSlots[best]! ? one : best));
    this.#homeSlots[member.home]! += member.slots;
  }

  remove(member: Member): void {
    for (const row of member.rows.values()) this.#removeRow(row);
  }

  /** Assigns parents, and tells the viewers whose parent has changed. Without `isShared` all use the origin. */
  round(originSlots: number, isShared: boolean, memberOf: (id: string) => Member | undefined): void {
    // From the origin downwards, so that each delay is known and bounds the depth.
    for (let claims = this.#claims.splice(0), before = 0; claims.length !== before;) {
      before = claims.length;
      claims = claims.filter((row) => !this.#adopt(row, memberOf));
    }
    for (const [stripe, tree] of this.#trees.entries()) {
      tree.round(isShared ? originSlots : tree.rows.size);
      this.#homeSlots[stripe] = 0;
      for (const row of tree.rows) {
        if (row.member.home === stripe) this.#homeSlots[stripe] += row.member.slots;
        const parent = row.parent instanceof Row ? row.parent.member.id : origin;
        if (parent === row.told) continue;
        row.told = parent;
        row.member.send({ kind: 'assign', rendition: this.#rendition, stripe, parent });
      }
    }
  }

  /** Keeps the parent that a viewer reports, if that is a row of this forest with a free slot that delivers in time. */
  #adopt(row: Row, memberOf: (id: string) => Member | undefined): boolean {
    const { rows } = this.#trees[row.stripe]!;
    const parent = row.told === origin ? 'origin' : memberOf(row.told)?.rows.get(row.stripe);
    if (!rows.has(row) || parent === undefined) return false;
    if (parent !== 'origin' && !(rows.has(parent) && parent.member.usedSlots < parent.member.slots)) return false;
    if (parent !== 'origin' && parent.childDelayMs > row.member.report.budgetMs * budgetSlack) return false;

    row.attach(parent);
    return true;
  }

  #removeRow(row: Row): void {
    row.member.rows.delete(row.stripe);
    this.#trees[row.stripe]!.remove(row);
  }
}
