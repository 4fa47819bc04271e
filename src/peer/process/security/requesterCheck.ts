import type { PeerInfo, View } from '../../../foundation/membership/index.ts';
import { dial, isOwnAddress, type PeerNetwork } from '../../../foundation/network/index.ts';
import {
  type AppHost,
  hostsAt,
  isOnAnyMachine,
  KeyDistribution,
  type PeerKey,
  targetsOf,
  type Verdict,
} from '../../../foundation/security/index.ts';
import { stalledHostMs } from '../core/limits.ts';
import { withTimeLimit } from '../core/timeLimit.ts';
import { isRunning } from './hostRegistration.ts';

export interface Judgement {
  readonly verdict: Verdict;
  /** The hosts whose applications can have sent the request. */
  readonly suspects: readonly AppHost[];
}

/** KEY-3: finds out whether a request for the peer key can come from an application. */
export class RequesterCheck {
  readonly #key: PeerKey;
  readonly #network: Pick<PeerNetwork, 'hasAddress'>;
  readonly #self: string;
  readonly #distribution = new KeyDistribution();

  /** `self`: the id of this peer. */
  constructor(self: string, key: PeerKey, network: Pick<PeerNetwork, 'hasAddress'>) {
    this.#self = self;
    this.#key = key;
    this.#network = network;
  }

  async judge(address: string, hosts: readonly AppHost[], { peers }: View): Promise<Judgement> {
    const running = new Map(peers.filter(isRunning).map((peer) => [peer.id, peer]));
    const isLocal = isOnAnyMachine(address) || (await isOwnAddress(address)) !== false;
    const suspects = isLocal ? hosts : hostsAt(address, hosts);

    const hasLiveHost = suspects.some(({ peer }) => running.has(peer)) || (await this.#isAnyStalled(suspects));
    const verdict = this.#distribution.judge(isLocal ? 'local' : address, suspects, hasLiveHost, performance.now());
    if (verdict !== 'granted') return { verdict, suspects };

    const others = hosts.filter(({ peer }) => peer !== this.#self && running.has(peer));
    return this.#askHosts(address, others, running);
  }

  /** The record lacks addresses that are new, or that no list of interfaces shows. */
  async #askHosts(
    address: string,
    hosts: readonly AppHost[],
    running: ReadonlyMap<string, PeerInfo>,
  ): Promise<Judgement> {
    const answers = await Promise.all(
      hosts.map(({ peer }) => this.#network.hasAddress(running.get(peer)!.name, address)),
    );
    const suspects = hosts.filter((_, i) => answers[i] === 'yes');
    if (suspects.length > 0) return { verdict: 'refused', suspects };

    return { verdict: answers.includes('no answer') ? 'postponed' : 'granted', suspects };
  }

  async #isAnyStalled(hosts: readonly AppHost[]): Promise<boolean> {
    const addresses = new Set(hosts.map(({ peerAddress }) => peerAddress));
    const stalls = await Promise.all([...addresses].map((address) => this.#isStalled(address)));

    return stalls.includes(true);
  }

  /** A stalled peer counts as dead, but its applications run on. Its port is silent: it neither answers nor refuses. */
  async #isStalled(address: string): Promise<boolean> {
    const reacting = dial(address).then(
      (socket) => this.#key.prove(socket, targetsOf(address, socket)).finally(() => socket.destroy()),
      // Only a timeout has no code. The queue of the port may be full.
      (error: NodeJS.ErrnoException) => error.code,
    );

    return (await withTimeLimit(reacting.catch(String), stalledHostMs)) === undefined;
  }
}
