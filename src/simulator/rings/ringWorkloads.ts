import { Random } from '../../foundation/base/index.ts';
import { quietMsMax } from '../limits.ts';
import { GossipOracle } from './gossipOracle.ts';
import { MulticastClients } from './multicastClients.ts';
import type { RingPeers } from './ringPeers.ts';
import { VirtualNodeChurn } from './virtualNodeChurn.ts';

/** Makes the draws of this file differ from others that use the same seed. */
const salt = 0x746f776e;

/**
 * The workloads on top of the ring, if its peers run these parts: gossip, broadcasts, and virtual nodes that join and
 * leave.
 */
export class RingWorkloads {
  readonly #subject: RingPeers;
  readonly #gossip: GossipOracle | undefined;
  readonly #talk: MulticastClients | undefined;
  readonly #traffic: VirtualNodeChurn | undefined;
  readonly #violations: string[] = [];

  /** `isClean` tells whether only peers have failed so far, in one ring in which all peers can communicate. */
  constructor(subject: RingPeers, seed: number, isClean: () => boolean) {
    this.#subject = subject;
    const random = new Random((seed ^ salt) >>> 0);
    const { hasGossip, hasGroups, hasSeats } = subject.ringPeerOptions;
    if (hasGossip) this.#gossip = new GossipOracle(subject);
    if (hasGroups) this.#talk = new MulticastClients(subject, random.fork(), isClean);
    if (hasSeats) this.#traffic = new VirtualNodeChurn(subject, random.fork());
  }

  get violations(): readonly string[] {
    return [...this.#violations, ...(this.#gossip?.violations ?? []), ...(this.#talk?.violations ?? [])];
  }

  get isWrong(): boolean {
    return (this.#gossip?.violations.length ?? 0) + (this.#talk?.violations.length ?? 0) > 0;
  }

  /** Called before the first fault. `isWhole` tells whether the ring is already complete. */
  begin(isWhole: boolean): void {
    if (isWhole) this.#talk?.verifyQuiet({ isExact: !this.#subject.hasGaps, isFirst: true });
    this.#talk?.start();
    this.#traffic?.start();
  }

  /** Starts nothing new from now on. */
  rest(): void {
    this.#talk?.stop();
    this.#traffic?.stop();
  }

  /**
   * The ring is complete and nothing fails any more. Now every message must reach all peers, and every peer must know
   * how many there are.
   */
  end(observe: () => boolean): void {
    this.#talk?.verifyQuiet({ isExact: !this.#subject.hasGaps, isFirst: false });
    const gossip = this.#gossip;
    if (gossip === undefined || this.violations.length > 0) return;

    const sinceEpoch = gossip.epoch;
    const { universe } = this.#subject;
    universe.runFor(quietMsMax, () => observe() || gossip.missing(sinceEpoch).length === 0);
    if (universe.isStopped) return;
    this.#violations.push(...gossip.missing(sinceEpoch).map((text) => `GOS-2: ${text}`));
  }
}
