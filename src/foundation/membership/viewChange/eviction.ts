import type { Ref } from '../../component/index.ts';
import type { World } from '../../world/index.ts';
import type { ObserverRings } from '../failureDetection/observerRings.ts';
import type { Reports } from '../failureDetection/reports.ts';
import { buriedMs, cutStableMs } from '../limits.ts';
import type { PeerInfo } from '../membership.ts';
import type { AgreementMessage } from '../messages.ts';
import type { PeerTable } from '../peerTable.ts';
import { AgreementWait } from './agreementWait.ts';
import { CutDetector, type OwnProbes } from './cutDetector.ts';
import { FastPaxos, type FastPaxosEffects } from './fastPaxos.ts';
import { majority } from './fastPaxosRound.ts';

export interface EvictionEffects extends Omit<FastPaxosEffects, 'mayCut'> {
  ref<E>(handler: (event: E) => void): Ref<E>;
  /** The status of a peer in the view changed. */
  shown(info: PeerInfo): void;
  readonly ownProbes: OwnProbes;
  reinforce(generation: number): void;
}

/**
 * Decides which peers are removed. While a quorum of the view is present, the peers decide by agreement. Without a
 * quorum, or if agreement takes too long, this peer decides for itself alone: it marks peers dead locally, and they come back
 * with their next revision.
 */
export class Eviction {
  readonly #world: World;
  readonly #table: PeerTable;
  readonly #reports: Reports;
  readonly #effects: EvictionEffects;
  readonly #detector: CutDetector;
  readonly #fastPaxos: FastPaxos;
  #isTicking = false;
  /** The removal that followed from the reports at the last tick. */
  #last = '';
  readonly #wait = new AgreementWait();

  constructor(
    world: World,
    table: PeerTable,
    observerRings: ObserverRings,
    reports: Reports,
    effects: EvictionEffects,
  ) {
    this.#world = world;
    this.#table = table;
    this.#reports = reports;
    this.#effects = effects;
    this.#detector = new CutDetector(table, observerRings, reports, effects.ownProbes);
    this.#fastPaxos = new FastPaxos(world, table, { ...effects, mayCut: (generations) => this.#mayCut(generations) });
  }

  /** The findings about a generation changed. */
  reported(generation: number): void {
    this.#showDoubts(generation);
    this.#tickSoon();
  }

  /** Returns false if the message belongs to other voters than those of this peer's view. */
  receive(message: AgreementMessage): boolean {
    return this.#fastPaxos.receive(message);
  }

  #tickSoon(): void {
    if (this.#isTicking) return;
    this.#isTicking = true;
    this.#world.timer.after(
      cutStableMs,
      this.#effects.ref(() => this.#tick()),
    );
  }

  /** Repeats while any peer is suspected or marked dead locally. */
  #tick(): void {
    this.#isTicking = false;
    const now = this.#world.clock.monotonicMs();
    const { generations } = this.#reports;
    for (const generation of [...generations, ...this.#table.doubtedGenerations]) this.#showDoubts(generation);

    const cut = this.#detector.detect(now);
    for (const generation of cut.stuck) this.#effects.reinforce(generation);

    const buried = this.#table.buriedBefore(now - buriedMs);
    this.#settle(cut.isOpen ? [] : cut.generations, buried, now);

    const isOverdue = this.#wait.isOver(cut.lost, this.#table.doubtedGenerations, this.#table.changes, now);
    if (isOverdue) for (const generation of cut.lost) this.#bury(generation, now);
    if (generations.length > 0 || cut.lost.length > 0 || this.#table.hasGraves) this.#tickSoon();
  }

  /** Votes for a removal that has been the same for two ticks. Without a quorum no agreement is worth waiting for. */
  #settle(generations: readonly number[], buried: readonly number[], now: number): void {
    const wanted = [...new Set([...generations, ...buried])].sort((a, b) => a - b);
    const isStable = wanted.join() === this.#last;
    this.#last = wanted.join();
    if (!isStable || wanted.length === 0) return;

    if (!this.#isQuorate(wanted)) {
      for (const generation of generations) this.#bury(generation, now);
      return;
    }

    // Peers that are present only by their own announcement are marked dead locally. There is no vote on them.
    const electors = new Set(this.#table.electors());
    const voted = wanted.filter((generation) => electors.has(generation));
    if (voted.length > 0) this.#fastPaxos.propose(voted);
  }

  #isQuorate(wanted: readonly number[]): boolean {
    const here = this.#table
      .present()
      .filter(({ generation }) => !this.#table.isDoubted(generation) && !wanted.includes(generation));
    return here.length >= majority(this.#table.electors().length);
  }

  /** A peer supports a removal only if it suspects the removed peers itself. */
  #mayCut(generations: readonly number[]): boolean {
    return generations.every((generation) => {
      const peer = this.#table.byGeneration(generation);
      return peer !== undefined && (this.#table.isDoubted(generation) || this.#table.isBuried(peer.id));
    });
  }

  #bury(generation: number, now: number): void {
    const peer = this.#table.markDead(generation, now);
    if (peer === undefined) return;
    this.#reports.forget(generation);
    this.#effects.shown({ ...peer, status: 'dead' });
  }

  #showDoubts(generation: number): void {
    const peer = this.#table.byGeneration(generation);
    if (peer === undefined) return;
    const isDoubted = this.#table.isPresent(peer) && this.#detector.isDoubted(generation);
    if (!this.#table.doubt(generation, isDoubted)) return;
    this.#effects.shown(isDoubted ? { ...peer, status: 'suspected' } : peer);
  }
}
