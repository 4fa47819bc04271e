import type { CoordinatorOrder, Report } from '../swarm/index.ts';
import { avoidedMax, hopMsMin, laterPieces, slotsPerComplaint } from './limits.ts';

/** A viewer with a WebSocket, as the coordinator sees it. */
export class Member {
  readonly id: string;
  readonly site: string;
  /** The connection to its hub. */
  readonly hub: (viewer: string, order: CoordinatorOrder) => void;
  report: Report;
  /** By stripe; only for the stripes that it owns. */
  readonly rows = new Map<number, Row>();
  /** The stripe in which it offers its slots first. Trees are shallow if each viewer feeds one stripe. */
  home = 0;
  usedSlots = 0;
  complaints = 0;
  /** Number of failed connections since the last one that opened. */
  failures = 0;
  /** Whether its NAT lets in a viewer with a varying mapping; undefined until one has tried. */
  isPermissive: boolean | undefined;
  /** The viewers that were named to it as sources of a file. */
  sources: readonly string[] = [];
  readonly #avoided = new Set<string>();

  constructor(id: string, site: string, hub: Member['hub'], report: Report) {
    this.id = id;
    this.site = site;
    this.hub = hub;
    this.report = report;
  }

  get isPlaced(): boolean {
    return this.report.parents.length > 0;
  }

  get slots(): number {
    return Math.max(0, this.report.slots - Math.floor(this.complaints * slotsPerComplaint));
  }

  get hopMs(): number {
    return Math.max(hopMsMin, this.report.hopMs);
  }

  send(order: CoordinatorOrder): void {
    this.hub(this.id, order);
  }

  /** A pair that has failed is not tried again. */
  avoid({ id }: Member): void {
    this.#avoided.add(id);
    if (this.#avoided.size > avoidedMax) this.#avoided.delete(this.#avoided.values().next().value!);
  }

  avoids(other: Member): boolean {
    return this.#avoided.has(other.id) || other.#avoided.has(this.id);
  }
}

/** The demand of one ring for one stripe: a node in the tree of that stripe. */
export class Row {
  readonly member: Member;
  readonly stripe: number;
  /** The origin is the root row. An orphan has no parent. */
  parent: Row | 'origin' | undefined;
  readonly children = new Set<Row>();
  /** The time that the stripe takes from the origin to here; infinite below an orphan. */
  delayMs = Number.POSITIVE_INFINITY;
  /** The longest hop on the way. The later pieces of the stripe follow the first at this interval. */
  #slowestHopMs = 0;
  /** The parent that the viewer knows of; empty if it has none. */
  told: string;

  constructor(member: Member, stripe: number, told: string) {
    this.member = member;
    this.stripe = stripe;
    this.told = told;
  }

  /** The number of children that it has or offers to take. */
  get strength(): number {
    return this.member.home === this.stripe ? this.member.slots : this.children.size;
  }

  /** The delay of its children. */
  get childDelayMs(): number {
    const { hopMs } = this.member;
    return this.delayMs + hopMs + laterPieces * Math.max(0, hopMs - this.#slowestHopMs);
  }

  attach(parent: Row['parent']): void {
    if (this.parent instanceof Row) {
      this.parent.children.delete(this);
      this.parent.member.usedSlots--;
    }
    this.parent = parent;
    if (parent instanceof Row) {
      parent.children.add(this);
      parent.member.usedSlots++;
    }
    this.updateDelays();
  }

  /** Recomputes the delays of this row and of all below it. */
  updateDelays(): void {
    const { parent } = this;
    this.#slowestHopMs = parent instanceof Row ? Math.max(parent.#slowestHopMs, parent.member.hopMs) : 0;
    if (parent instanceof Row) this.delayMs = parent.childDelayMs;
    else this.delayMs = parent === undefined ? Number.POSITIVE_INFINITY : 0;
    for (const child of this.children) child.updateDelays();
  }

  /** Whether `other` is this row or below it. */
  contains(other: Row): boolean {
    for (let row: Row['parent'] = other; row instanceof Row; row = row.parent) if (row === this) return true;
    return false;
  }

  /** Returns the number of rows in its subtree, and the delay that could be added before one of them is late. */
  measure(): { size: number; slackMs: number } {
    const total = { size: 1, slackMs: this.member.report.budgetMs - this.delayMs };
    for (const child of this.children) {
      const { size, slackMs } = child.measure();
      total.size += size;
      total.slackMs = Math.min(total.slackMs, slackMs);
    }
    return total;
  }
}
