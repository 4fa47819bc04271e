import type { Ref } from '../../component/index.ts';
import type { Address, Timeout, World } from '../../world/index.ts';
import {
  confirmations,
  edgeEveryMs,
  indirectProbes,
  lateTicks,
  nackMs,
  nackSlackMs,
  outageShare,
  probeEveryMs,
  rearrangeMsPerPeer,
  suspicionMsMax,
  suspicionMsMin,
} from '../limits.ts';
import type { PeerInfo } from '../membership.ts';
import type { OverlayMessage } from '../messages.ts';
import type { PeerTable } from '../peerTable.ts';
import { IndirectProbes } from './indirectProbes.ts';
import { LocalHealth } from './localHealth.ts';
import { ObservedPeer } from './observedPeer.ts';
import type { ObserverRings } from './observerRings.ts';
import { type Finding, isThere, type Reports } from './reports.ts';

/** The operations that the failure detector needs from the overlay. */
export interface FailureDetectorEffects {
  send(to: Address, message: OverlayMessage): void;
  ref<E>(handler: (event: E) => void): Ref<E>;
  /** A finding of this peer changed the report about a generation. */
  reported(generation: number): void;
  /** Sends pending gossip along with a probe. */
  sendNews(to: Address): void;
}

interface Probe {
  readonly observedPeer: ObservedPeer;
  readonly sentMs: number;
  patience: Timeout;
  /** Helpers that were asked and have not answered yet. */
  awaited: number;
  wasMissed: boolean;
}

/**
 * Checks whether the subjects of this peer are alive. It probes them in turn. If a subject does not answer, it asks
 * other peers to probe it and tells the subject that it is suspected. Timeouts grow while this peer itself misses
 * messages (SWIM, Lifeguard).
 */
export class FailureDetector {
  readonly #world: World;
  readonly #table: PeerTable;
  readonly #observerRings: ObserverRings;
  readonly #reports: Reports;
  readonly #effects: FailureDetectorEffects;
  readonly #health = new LocalHealth();
  readonly #indirectProbes: IndirectProbes;
  readonly #tickRef: Ref<void>;
  readonly #observedPeers = new Map<number, ObservedPeer>();
  readonly #probes = new Map<number, Probe>();
  /** The subjects that the rings assign. Findings about other probed peers are not reported. */
  #assigned: ReadonlySet<number> = new Set();
  #probesAll = false;
  #round: ObservedPeer[] = [];
  #sequence = 0;
  #lastTickMs = 0;
  #changes = -1;
  #refreshedMs = Number.NEGATIVE_INFINITY;

  constructor(
    world: World,
    table: PeerTable,
    observerRings: ObserverRings,
    reports: Reports,
    effects: FailureDetectorEffects,
  ) {
    this.#world = world;
    this.#table = table;
    this.#observerRings = observerRings;
    this.#reports = reports;
    this.#effects = effects;
    this.#indirectProbes = new IndirectProbes(world, table, { ...effects, next: () => this.#next() });
    this.#tickRef = effects.ref(() => this.#tick());
  }

  start(): void {
    this.#lastTickMs = this.#now();
    this.#world.timer.after(probeEveryMs, this.#tickRef);
  }

  /** The result of this peer's own probes of a generation; undefined if it sends none. */
  findingOf(generation: number): Finding | undefined {
    return this.#observedPeers.get(generation)?.finding;
  }

  /** The generations that do not answer this peer's own probes. */
  get unresponsive(): number[] {
    return [...this.#observedPeers.values()].flatMap(({ generation, finding }) =>
      finding === isThere ? [] : [generation],
    );
  }

  /** An answer arrived, to a probe of this peer or to an indirect probe for another peer. */
  acknowledged(sequence: number): void {
    if (this.#indirectProbes.acknowledged(sequence)) return;
    const probe = this.#end(sequence);
    if (probe === undefined) return;
    if (!probe.wasMissed) this.#health.improve();
    probe.observedPeer.answered(this.#now() - probe.sentMs);
    this.#judge(probe.observedPeer);
  }

  /** A helper reports the result of its indirect probe. */
  vouched(sequence: number, isHeard: boolean): void {
    const probe = this.#probes.get(sequence);
    if (probe === undefined) return;
    probe.awaited = Math.max(0, probe.awaited - 1);
    probe.observedPeer.helperAnswered(isHeard);
    if (isHeard) this.#end(sequence);
    this.#judge(probe.observedPeer);
  }

  /** Another peer asks this one for an indirect probe. */
  probeFor(asker: Address, sequence: number, generation: number): void {
    this.#indirectProbes.probe(asker, sequence, generation);
  }

  /** Another peer suspects this one, which may therefore be the slow one. */
  doubted(): void {
    this.#health.worsen();
  }

  /**
   * An observer suspects a generation, or the link to it broke. If this peer observes the generation, it probes at
   * once.
   */
  probeNow(generation: number): void {
    const observedPeer = this.#observedPeers.get(generation);
    if (observedPeer !== undefined && observedPeer.probe === undefined && observedPeer.finding === isThere)
      this.#probe(observedPeer);
  }

  /**
   * A generation has been suspected for long. If this peer observes it and measures losses, it reports the subject as
   * gone.
   */
  reinforce(generation: number): void {
    const observedPeer = this.#observedPeers.get(generation);
    if (observedPeer === undefined || !this.#health.isGood) return;
    observedPeer.confirm();
    this.#judge(observedPeer);
  }

  #tick(): void {
    this.#world.timer.after(probeEveryMs, this.#tickRef);
    const now = this.#now();
    const gap = now - this.#lastTickMs;
    this.#lastTickMs = now;

    // This peer was paused and received nothing: it must not blame its subjects for that silence.
    if (gap > probeEveryMs * lateTicks) this.#forgive();
    this.#refresh();
    for (const observedPeer of this.#observedPeers.values())
      if (observedPeer.silentSinceMs !== undefined) this.#pursue(observedPeer, now);

    const next = this.#nextInTurn(now);
    if (next !== undefined) this.#probe(next);
  }

  /** Updates the subjects after the set of present peers changed, or an outage began or ended. */
  #refresh(): void {
    const now = this.#now();
    if (now - this.#refreshedMs < this.#table.size * rearrangeMsPerPeer) return;

    const probesAll = this.#isOutage();
    if (this.#changes === this.#table.changes && probesAll === this.#probesAll) return;

    this.#changes = this.#table.changes;
    this.#refreshedMs = now;
    this.#probesAll = probesAll;
    this.#assigned = this.#observerRings.subjects();

    const generations = this.#subjects();
    for (const observedPeer of this.#observedPeers.values()) {
      if (generations.has(observedPeer.generation)) continue;
      this.#observedPeers.delete(observedPeer.generation);
      if (observedPeer.probe !== undefined) this.#end(observedPeer.probe);
    }

    for (const generation of generations) {
      if (this.#observedPeers.has(generation)) continue;
      this.#observedPeers.set(generation, new ObservedPeer(generation));
      if (!this.#assigned.has(generation)) this.probeNow(generation);
    }

    this.#round = this.#round.filter(({ generation }) => generations.has(generation));
  }

  /** Whether so many peers are silent that some of them may have no observer left. */
  #isOutage(): boolean {
    const silent = this.unresponsive.filter((generation) => this.#assigned.has(generation)).length;
    const isWidespread = this.#reports.generations.length * outageShare >= this.#table.present().length;
    return isWidespread || (silent > 0 && silent * 2 >= this.#assigned.size);
  }

  /** The assigned subjects; in an outage all peers, and after it those that are still silent. */
  #subjects(): ReadonlySet<number> {
    const silent = new Set(this.unresponsive);
    const others = this.#table.others().map(({ generation }) => generation);
    return new Set([...this.#assigned, ...others.filter((generation) => this.#probesAll || silent.has(generation))]);
  }

  /** Probes a silent subject more often than the others, and reports it as gone when its suspicion time is over. */
  #pursue(observedPeer: ObservedPeer, now: number): void {
    if (this.#isBusy(observedPeer)) return this.#excuse(observedPeer);

    if (now - observedPeer.silentSinceMs! >= this.#suspicionMs(observedPeer)) {
      observedPeer.end();
      this.#judge(observedPeer);
    }
    if (observedPeer.probe === undefined && now - observedPeer.probedMs >= edgeEveryMs) this.#probe(observedPeer);
  }

  /**
   * The suspicion time. It shrinks with each observer that confirms the suspicion, as in Lifeguard. With few observers
   * each of them counts more.
   */
  #suspicionMs({ generation }: ObservedPeer): number {
    const others = this.#observerRings
      .observers(generation)
      .filter((observer) => observer !== this.#table.self.generation);
    const needed = Math.min(confirmations, others.length);
    if (needed === 0) return suspicionMsMin;

    // A suspected observer will not report anything, so it counts as confirming: an isolated peer need not wait for the
    // others.
    const confirms = (observer: number): boolean =>
      this.#reports.finding(generation, observer) !== isThere || this.#table.isDoubted(observer);
    const confirmed = others.filter(confirms).length;
    const share = Math.min(1, Math.log(confirmed + 1) / Math.log(needed + 1));
    return suspicionMsMax - (suspicionMsMax - suspicionMsMin) * share;
  }

  #nextInTurn(now: number): ObservedPeer | undefined {
    if (this.#round.length === 0) {
      this.#round = [...this.#observedPeers.values()]
        .map((observedPeer) => ({ edge: observedPeer, order: this.#world.entropy.u32() }))
        .sort((a, b) => a.order - b.order)
        .map(({ edge: observedPeer }) => observedPeer);
    }

    const next = this.#round.at(-1);
    if (next === undefined || now - next.probedMs < edgeEveryMs) return undefined;

    this.#round.pop();
    return next.probe === undefined && this.#observedPeers.get(next.generation) === next ? next : undefined;
  }

  #probe(observedPeer: ObservedPeer): void {
    const target = this.#table.byGeneration(observedPeer.generation);
    if (target === undefined) return;

    const sequence = this.#next();
    const patience = this.#after(observedPeer.timeoutMs * this.#health.multiplier, () => this.#askOthers(sequence));
    const now = this.#now();
    observedPeer.probe = sequence;
    observedPeer.probedMs = now;
    this.#probes.set(sequence, { observedPeer, sentMs: now, patience, awaited: 0, wasMissed: false });
    this.#ping(target, sequence, observedPeer.finding !== isThere);
  }

  #ping({ address, generation }: PeerInfo, sequence: number, isDoubted: boolean): void {
    const from = this.#table.self.generation;
    this.#effects.send(address, { kind: 'ping', sequence, from, target: generation, isDoubted });
    this.#effects.sendNews(address);
  }

  #askOthers(sequence: number): void {
    const probe = this.#probes.get(sequence);
    const target = probe && this.#table.byGeneration(probe.observedPeer.generation);
    if (probe === undefined || target === undefined) return;
    if (this.#isBusy(probe.observedPeer)) return this.#excuse(probe.observedPeer);

    probe.wasMissed = true;
    probe.observedPeer.missed();

    const helpers = this.#table
      .others()
      .filter(({ generation }) => generation !== target.generation && !this.#table.isDoubted(generation));
    for (; probe.awaited < indirectProbes && helpers.length > 0; probe.awaited++) {
      const [helper] = helpers.splice(Math.floor(this.#world.entropy.fraction() * helpers.length), 1);
      this.#effects.send(helper!.address, { kind: 'pingFor', sequence, target: target.generation });
    }

    if (probe.awaited === 0) this.#health.worsen();
    // The suspected peer is told first, so that it can refute.
    this.#ping(target, sequence, true);

    const timeoutMs = Math.max(probe.observedPeer.timeoutMs, nackMs + nackSlackMs) * this.#health.multiplier;
    probe.patience = this.#after(timeoutMs, () => this.#giveUp(sequence));
  }

  #giveUp(sequence: number): void {
    const probe = this.#end(sequence);
    if (probe === undefined) return;
    if (this.#isBusy(probe.observedPeer)) return this.#excuse(probe.observedPeer);

    // Helpers did not answer either: the problem is probably on this peer's side.
    if (probe.awaited > 0) this.#health.worsen();
    probe.observedPeer.silent(this.#now());
    this.#judge(probe.observedPeer);
  }

  #isBusy({ generation }: ObservedPeer): boolean {
    const peer = this.#table.byGeneration(generation);
    return peer !== undefined && this.#world.busyPeers?.isBusy(peer.address) === true;
  }

  /** A busy subject is alive. Its probe ends without a measurement. */
  #excuse(observedPeer: ObservedPeer): void {
    if (observedPeer.probe !== undefined) this.#end(observedPeer.probe);
    observedPeer.heard();
    this.#judge(observedPeer);
  }

  /**
   * Reports the finding about a subject if it is new. Removed subjects are skipped, because other peers ignore reports
   * about them.
   */
  #judge(observedPeer: ObservedPeer): void {
    const peer = this.#table.byGeneration(observedPeer.generation);
    if (
      peer === undefined ||
      !this.#table.isPresent(peer) ||
      this.#observedPeers.get(observedPeer.generation) !== observedPeer
    )
      return;

    if (this.#health.isGood) observedPeer.judgeLosses();
    const { generation: self } = this.#table.self;
    if (!this.#assigned.has(observedPeer.generation)) return;

    if (this.#reports.say(observedPeer.generation, peer.revision, self, observedPeer.finding))
      this.#effects.reported(observedPeer.generation);
  }

  #end(sequence: number): Probe | undefined {
    const probe = this.#probes.get(sequence);
    if (probe === undefined) return undefined;
    probe.patience.cancel();
    this.#probes.delete(sequence);
    if (probe.observedPeer.probe === sequence) probe.observedPeer.probe = undefined;
    return probe;
  }

  /** Restarts all probes and suspicions. */
  #forgive(): void {
    this.#health.worsen();
    for (const sequence of [...this.#probes.keys()]) this.#end(sequence);
    for (const observedPeer of this.#observedPeers.values()) observedPeer.forgive(this.#now());
  }

  #after(delayMs: number, action: () => void): Timeout {
    return this.#world.timer.after(delayMs, this.#effects.ref(action));
  }

  #now(): number {
    return this.#world.clock.monotonicMs();
  }

  /**
   * The next sequence number. It takes at most two bytes, and repeats only after every possible answer to its last use.
   */
  #next(): number {
    this.#sequence = (this.#sequence + 1) & 0x3fff;
    return this.#sequence;
  }
}
