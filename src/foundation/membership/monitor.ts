import type { Address, World } from '../world/index.ts';
import { type Gossip, nothingNew } from './dissemination/gossip.ts';
import { FailureDetector, type FailureDetectorEffects } from './failureDetection/failureDetector.ts';
import { ObserverRings } from './failureDetection/observerRings.ts';
import { isGone, type Reports } from './failureDetection/reports.ts';
import { tellAllMax } from './limits.ts';
import type { PeerInfo } from './membership.ts';
import type { AgreementMessage, Cut, Electorate, OverlayMessage, Report } from './messages.ts';
import { isPresent, type PeerTable } from './peerTable.ts';
import { Eviction } from './viewChange/eviction.ts';
import { isSameElectorate } from './viewChange/fastPaxos.ts';

export type Ping = Extract<OverlayMessage, { readonly kind: 'ping' }>;
type Answer = Extract<OverlayMessage, { readonly kind: 'ack' | 'pingFor' | 'vouch' }>;

export interface MembershipMonitorEffects extends Omit<FailureDetectorEffects, 'reported'> {
  /** The status of a peer in the view changed. */
  shown(info: PeerInfo): void;
  /** The generation of this peer was removed. */
  wasCutOut(): void;
}

/** Observes some peers, collects the reports of other observers, and takes part in the decisions on removals. */
export class MembershipMonitor {
  readonly #table: PeerTable;
  readonly #reports: Reports;
  readonly #gossip: Gossip;
  readonly #effects: MembershipMonitorEffects;
  readonly #observerRings: ObserverRings;
  readonly #failureDetector: FailureDetector;
  readonly #eviction: Eviction;
  /** The last removal and its voters. */
  #ended: { readonly electorate: Electorate; readonly cut: Cut } | undefined;

  constructor(world: World, table: PeerTable, reports: Reports, gossip: Gossip, effects: MembershipMonitorEffects) {
    this.#table = table;
    this.#reports = reports;
    this.#gossip = gossip;
    this.#effects = effects;
    this.#observerRings = new ObserverRings(table);

    const { send, ref, sendNews, shown } = effects;
    const reported = (generation: number): void => this.#reported(generation);
    this.#failureDetector = new FailureDetector(world, table, this.#observerRings, reports, {
      send,
      ref,
      sendNews,
      reported,
    });
    this.#eviction = new Eviction(world, table, this.#observerRings, reports, {
      ref,
      shown,
      sendTo: (generation, message) => this.#sendTo(generation, message),
      decided: (generations) => void this.cutOut({ number: table.number + 1, generations }),
      ownProbes: this.#failureDetector,
      reinforce: (generation) => this.#failureDetector.reinforce(generation),
      startAnew: effects.wasCutOut,
    });
  }

  start(): void {
    this.#failureDetector.start();
  }

  /** The link to an address broke. The peer there may be gone, so it is probed at once. */
  linkBroke(address: Address): void {
    const peer = this.#table.others().find((other) => other.address === address);
    if (peer !== undefined) this.#failureDetector.probeNow(peer.generation);
  }

  /**
   * Answers a probe, which proves that both directions work. A sender that asks for an ended generation, or that counts
   * as gone itself, is told so.
   */
  answer(from: Address, { sequence, from: generation, target, isDoubted }: Ping): void {
    const { self } = this.#table;
    if (target === self.generation) this.#effects.send(from, { kind: 'ack', sequence });
    else this.#tell(from, self);
    this.#effects.sendNews(from);
    if (isDoubted && target === self.generation) this.#failureDetector.doubted();

    const asker = this.#table.byGeneration(generation);
    if (asker === undefined) return;

    const { revision } = asker;
    if (this.#table.isBuried(asker.id)) this.#effects.send(from, { kind: 'buried', generation, revision });
    else if (asker.status === 'dead') this.#tell(from, asker);
  }

  receive(from: Address, message: Answer): void {
    const { sequence } = message;
    if (message.kind === 'ack') this.#failureDetector.acknowledged(sequence);
    else if (message.kind === 'vouch') this.#failureDetector.vouched(sequence, message.isThere);
    else this.#failureDetector.probeFor(from, sequence, message.target);
  }

  /**
   * Returns false if the message belongs to voters that this peer does not know. A sender that still votes as before
   * the last removal is told of that removal: a full comparison would cost a hundred times as much, and every peer
   * would need one at the same time.
   */
  agree(from: Address, message: AgreementMessage): boolean {
    if (this.#eviction.receive(message)) return true;
    const ended = this.#ended;
    if (ended === undefined || !isSameElectorate(message.electorate, ended.electorate)) return false;
    this.#effects.send(from, { kind: 'news', news: { ...nothingNew, cuts: [ended.cut] } });
    return true;
  }

  /** Handles a report of other observers: passes it on, and probes the subject at once if this peer observes it too. */
  hear(report: Report): void {
    const { generation, revision } = report;
    const peer = this.#table.byGeneration(generation);
    if (peer === undefined || !isPresent(peer.status) || revision < peer.revision) return;

    // Findings of ended generations are dropped. Otherwise they would circulate until every peer knew of the end.
    const words = report.words.filter(({ observer }) => this.#takesPart(observer));
    if (!this.#reports.merge({ generation, revision, words })) return this.#gossip.heardReportAgain(generation);

    if (this.#table.isBuried(peer.id) && revision === peer.revision) this.#confirm(peer);
    this.#gossip.spreadReport(generation);
    this.#eviction.reported(generation);
    this.#failureDetector.probeNow(generation);
  }

  /**
   * Peers that still only suspect a peer wait for the finding of this one, which no longer probes it because it marked
   * it dead locally. So this peer reports it as gone.
   */
  #confirm({ generation, revision }: PeerInfo): void {
    const { generation: self } = this.#table.self;
    const isDoubted = this.#reports.generations.includes(generation);
    if (isDoubted && this.#observerRings.observers(generation).includes(self))
      this.#reports.say(generation, revision, self, isGone);
  }

  /** A peer published a new revision: earlier findings about it no longer hold. */
  restated(before: PeerInfo | undefined, now: PeerInfo): void {
    if (before !== undefined && (before.generation !== now.generation || !isPresent(now.status)))
      this.#reports.end(before.generation);
    if (this.#reports.clearOlder(now.generation, now.revision)) this.#eviction.reported(now.generation);
  }

  /** Applies an agreed removal, decided here or reported by another peer. */
  cutOut(cut: Cut): void {
    if (cut.generations.includes(this.#table.self.generation)) this.#effects.wasCutOut();
    const { electorate } = this.#table;
    const ended = this.#table.cutOut(cut.generations, cut.number);
    for (const info of ended) {
      this.#reports.end(info.generation);
      this.#effects.shown(info);
    }

    if (ended.length === 0) return;

    this.#ended = { electorate, cut };
    this.#gossip.spreadCut(cut);

    // A small system need not wait for gossip.
    const told = this.#table.others();
    if (told.length > tellAllMax) return;
    for (const { address } of told) this.#effects.send(address, { kind: 'news', news: { ...nothingNew, cuts: [cut] } });
  }

  /** Publishes a finding of this peer. The other observers of the same subject are told first. */
  #reported(generation: number): void {
    this.#gossip.spreadReport(generation);
    this.#eviction.reported(generation);

    const report = this.#reports.report(generation);
    if (report === undefined) return;

    const message = { kind: 'news', news: { ...nothingNew, reports: [report] } } as const;
    for (const observer of new Set(this.#observerRings.observers(generation))) {
      if (observer !== this.#table.self.generation) this.#sendTo(observer, message);
    }
  }

  #takesPart(generation: number): boolean {
    const peer = this.#table.byGeneration(generation);
    return peer !== undefined && isPresent(peer.status);
  }

  #tell(to: Address, info: PeerInfo): void {
    this.#effects.send(to, { kind: 'news', news: { ...nothingNew, peers: [info] } });
  }

  #sendTo(generation: number, message: OverlayMessage): void {
    const peer = this.#table.byGeneration(generation);
    if (peer !== undefined) this.#effects.send(peer.address, message);
  }
}
