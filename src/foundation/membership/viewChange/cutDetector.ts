import { assert } from '../../base/index.ts';
import type { ObserverRings } from '../failureDetection/observerRings.ts';
import { type Finding, isGone, isThere, type Reports } from '../failureDetection/reports.ts';
import { doubtShare, reinforceMs, unanimousMax, witnessesMin } from '../limits.ts';
import type { PeerTable } from '../peerTable.ts';

/** The removal that follows from the current reports. */
export interface Cut {
  /** The generations that enough of their observers count as gone, sorted. */
  readonly generations: readonly number[];
  /** Other peers are still suspected. If they turn out to be gone, they belong to the same removal. */
  readonly isOpen: boolean;
  /**
   * Peers that have been suspected for long. They no longer delay a removal, and their observers are asked for a
   * decision.
   */
  readonly stuck: readonly number[];
  /** The generations that this peer may mark dead without an agreement. They include those to be removed. */
  readonly lost: readonly number[];
}

/** The results of this peer's own probes. */
export interface OwnProbes {
  /** Undefined if this peer does not probe the generation. */
  findingOf(generation: number): Finding | undefined;
  readonly unresponsive: readonly number[];
}

/** The findings against a generation. */
interface Count {
  doubts: number;
  gone: number;
}

/**
 * Evaluates the observers' reports (Rapid's cut detection). A peer is removed when nearly all of its observers count it
 * as gone (mark H). No peer is removed while enough observers (mark L) suspect another one, so peers that crash
 * together are removed together.
 */
export class CutDetector {
  readonly #table: PeerTable;
  readonly #observerRings: ObserverRings;
  readonly #reports: Reports;
  readonly #ownProbes: OwnProbes;
  readonly #openSinceMs = new Map<number, number>();

  constructor(table: PeerTable, observerRings: ObserverRings, reports: Reports, ownProbes: OwnProbes) {
    this.#table = table;
    this.#observerRings = observerRings;
    this.#reports = reports;
    this.#ownProbes = ownProbes;
  }

  /** Whether enough observers suspect a generation to avoid it for now. */
  isDoubted(generation: number): boolean {
    return this.#count(generation, none, none).doubts >= doubtMark(this.#observerRings.count);
  }

  detect(nowMs: number): Cut {
    const subjects = this.#reports.generations.filter((generation) => this.#isJudged(generation));
    const sure = this.#beyondMark(subjects, none, none);
    // Findings of peers that are themselves being removed do not count: a peer that receives nothing takes all others
    // for gone.
    const inDoubt = new Set(subjects.filter((generation) => this.#count(generation, sure, none).doubts >= this.#low));
    const going = this.#beyondMark([...inDoubt], sure, new Set([...inDoubt, ...sure]));
    for (const generation of sure) going.add(generation);

    const open = [...inDoubt].filter((generation) => !going.has(generation));
    for (const generation of this.#openSinceMs.keys())
      if (!open.includes(generation)) this.#openSinceMs.delete(generation);
    for (const generation of open) if (!this.#openSinceMs.has(generation)) this.#openSinceMs.set(generation, nowMs);

    const stuck = open.filter((generation) => nowMs - this.#openSinceMs.get(generation)! >= reinforceMs);
    assert(!going.has(this.#table.self.generation), 'MEM-8: a peer counts itself as gone');

    const mute = new Set([...inDoubt, ...sure, ...this.#ownProbes.unresponsive.filter((one) => this.#isJudged(one))]);
    const lost = [...mute].filter((generation) => going.has(generation) || this.#isLost(generation, sure, mute));
    return { generations: [...going].sort((a, b) => a - b), isOpen: open.length > stuck.length, stuck, lost };
  }

  /**
   * Whether this peer or several observers count a generation as gone, and most observers do not object. Mark H may be
   * out of reach: observers that have just started need seconds for a finding, and dead ones report nothing.
   */
  #isLost(generation: number, unheard: ReadonlySet<number>, mute: ReadonlySet<number>): boolean {
    const own = this.#ownProbes.findingOf(generation);
    if (own === isThere) return false;
    const isWitnessed = own === isGone || this.#count(generation, unheard, none).gone >= witnessesMin;
    return isWitnessed && this.#count(generation, unheard, mute).doubts * 2 > this.#observerRings.count;
  }

  get #low(): number {
    return doubtMark(this.#observerRings.count);
  }

  /** Whether reports about the generation count. They do not if it answers this peer's own probes. */
  #isJudged(generation: number): boolean {
    const peer = this.#table.byGeneration(generation);
    return peer !== undefined && peer.id !== this.#table.self.id && this.#table.isPresent(peer);
  }

  #beyondMark(generations: readonly number[], unheard: ReadonlySet<number>, mute: ReadonlySet<number>): Set<number> {
    const high = goneMark(this.#observerRings.count);
    return new Set(generations.filter((generation) => this.#count(generation, unheard, mute).gone >= high));
  }

  /**
   * Counts the findings against a generation. Findings of `unheard` observers are ignored. A `mute` observer is itself
   * suspected and will not report, so it counts as if it had (implicit alerts), except against a generation that
   * answers this peer.
   */
  #count(generation: number, unheard: ReadonlySet<number>, mute: ReadonlySet<number>): Count {
    const count: Count = { doubts: 0, gone: 0 };
    const { generation: self } = this.#table.self;
    const mayImply = mute.size > 0 && this.#ownProbes.findingOf(generation) !== isThere;
    for (const observer of this.#observerRings.observers(generation)) {
      const said = unheard.has(observer) ? isThere : this.#reports.finding(generation, observer);
      const isImplied = mayImply && observer !== self && mute.has(observer);
      if (said !== isThere || isImplied) count.doubts++;
      if (said === isGone || isImplied) count.gone++;
    }

    return count;
  }
}

const none: ReadonlySet<number> = new Set();

/** Mark H: the number of observers that must count a peer as gone. */
export function goneMark(observers: number): number {
  return observers <= unanimousMax ? observers : observers - 1;
}

/** Mark L: the number of suspecting observers that delays a removal. */
export function doubtMark(observers: number): number {
  return Math.max(1, Math.ceil(observers / doubtShare));
}
