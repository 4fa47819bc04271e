import { bytesOfKey, type Key } from '../../foundation/base/index.ts';
import type { Contact, Phase } from '../../foundation/overlay/ring/index.ts';
import type { SimulatedHost } from '../../foundation/world/simulated/index.ts';
import { coverageOf, type KeyShare, shareOf } from './keyShare.ts';
import { type Follower, type MappedRing, mapRings } from './ringMap.ts';
import type { RingPeers, RunningPeer } from './ringPeers.ts';

/** The state of one ring peer at one moment. */
export interface RingPeerScene {
  readonly name: string;
  readonly isUp: boolean;
  readonly isStalled: boolean;
  /** Its position in hexadecimal digits. A peer that is down keeps its last position. */
  readonly place: string;
  /** How firmly it is part of the ring, as it sees itself. Undefined if it does not run. */
  readonly phase: Phase | undefined;
  /** Its share of all keys, from 0 to 1. */
  readonly share: number;
  /** The names of its neighbours, as it sees them. Undefined if it has none. */
  readonly predecessor: string | undefined;
  readonly successor: string | undefined;
  /** Its neighbours that do not run any more. */
  readonly gone: readonly string[];
  /** Number of peers that it still looks for, because they may be in another ring. */
  readonly strangers: number;
  /** Peers that it is cut off from now, in at least one direction. */
  readonly cutFrom: readonly string[];
  /** Peers that it can never communicate with, even after the network heals. */
  readonly apart: readonly string[];
}

/** The state of all rings at one moment. */
export interface RingScene {
  readonly atMs: number;
  readonly peers: readonly RingPeerScene[];
  readonly rings: readonly MappedRing[];
  /**
   * Shares of all keys, from 0 to 1: those that two or more peers hold at the same time, in any rings, and those
   * without a holder.
   */
  readonly heldTwice: number;
  readonly heldByNobody: number;
  /**
   * Conditions that must hold once nothing fails and all peers are in one ring, but do not hold yet. One sentence each.
   */
  readonly missing: readonly string[];
  /** Violations of the rules, one sentence each. */
  readonly violations: readonly string[];
}

/** Keys are drawn and compared by this number of leading bytes. */
const keyBytes = 6;
const keysMost = 256 ** keyBytes;

/**
 * Creates the scenes of a run of rings. Peers that did not change since the last scene are the same objects, so that
 * many scenes can be kept.
 */
export class RingScenes {
  readonly #subject: RingPeers;
  /** The last known generation of each peer, by its name. */
  readonly #lastRuns = new Map<string, RunningPeer>();
  readonly #peers = new Map<string, { readonly text: string; readonly peer: RingPeerScene }>();
  #apart = new Map<string, readonly string[]>();

  constructor(subject: RingPeers) {
    this.#subject = subject;
  }

  snapshot(missing: readonly string[], violations: readonly string[]): RingScene {
    const { hosts, residents, universe } = this.#subject;
    if (this.#apart.size !== universe.hosts.size) this.#measureApart();
    for (const one of residents) this.#lastRuns.set(one.host.name, one);

    const names = new Map([...this.#lastRuns].map(([name, { self }]) => [self.id, name]));
    const lastRuns = hosts.flatMap(({ name }) => this.#lastRuns.get(name) ?? []);
    const { twice, never } = coverageOf(
      residents.flatMap((one) => this.#holding(one) ?? []),
      keysMost,
    );
    return {
      atMs: universe.nowMs,
      peers: lastRuns.map((one) => this.#same(this.#peer(one, names))),
      rings: mapRings(lastRuns.map((one) => this.#follower(one))),
      heldTwice: twice,
      heldByNobody: never,
      missing,
      violations,
    };
  }

  #follower(one: RunningPeer): Follower {
    const { host, self, view } = one;
    const isUp = this.#subject.isLiving(one);
    const behind = view.successors.map(({ id }) => id);
    return { name: host.name, place: self.id, isUp, successor: view.successor?.id, behind };
  }

  #peer(one: RunningPeer, names: ReadonlyMap<Key, string>): RingPeerScene {
    const { host, self, view } = one;
    const isUp = this.#subject.isLiving(one);
    const keyShare = this.#holding(one);
    const { predecessor, successor } = view;
    const neighbours = [predecessor, successor].filter((contact) => contact !== undefined);
    const gone = neighbours.filter((contact) => this.#subject.at(contact) === undefined);
    const nameOf = ({ id, address }: Contact): string => names.get(id) ?? address.replace(/:\d+$/, '');
    return {
      name: host.name,
      isUp,
      isStalled: host.isStalled,
      place: [...bytesOfKey(self.id)].map((byte) => byte.toString(16).padStart(2, '0')).join(''),
      phase: isUp ? view.phase : undefined,
      share: keyShare === undefined ? 0 : shareOf(keyShare, keysMost),
      predecessor: predecessor && nameOf(predecessor),
      successor: successor && nameOf(successor),
      gone: [...new Set(gone.map(nameOf))],
      strangers: isUp ? view.strangers : 0,
      cutFrom: this.#cutFrom(host),
      apart: this.#apart.get(host.name) ?? [],
    };
  }

  #cutFrom(host: SimulatedHost): readonly string[] {
    const { network } = this.#subject.universe;
    const isCut = (other: SimulatedHost): boolean => network.isCut(host, other) || network.isCut(other, host);
    return this.#subject.hosts.filter(isCut).map(({ name }) => name);
  }

  #holding(one: RunningPeer): KeyShare | undefined {
    const { predecessor } = one.view;
    if (predecessor === undefined || !this.#subject.isLiving(one)) return undefined;
    return { behind: numberOf(predecessor.id), upTo: numberOf(one.self.id) };
  }

  #same(peer: RingPeerScene): RingPeerScene {
    const text = JSON.stringify(peer);
    const known = this.#peers.get(peer.name);
    if (known?.text === text) return known.peer;
    this.#peers.set(peer.name, { text, peer });
    return peer;
  }

  #measureApart(): void {
    const { network, hosts } = this.#subject.universe;
    const all = [...hosts.values()];
    const apartFrom = (host: SimulatedHost): readonly string[] =>
      all.filter((other) => !network.canTalk(host, other)).map(({ name }) => name);
    this.#apart = new Map(all.map((host) => [host.name, apartFrom(host)]));
  }
}

function numberOf(key: Key): number {
  return [...bytesOfKey(key).subarray(0, keyBytes)].reduce((sum, byte) => sum * 256 + byte, 0);
}
