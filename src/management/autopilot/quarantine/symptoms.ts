import type { PeerId, PeerInfo, View } from '../../../foundation/membership/index.ts';
import type { BusyPeers } from '../../../foundation/world/index.ts';
import { seconds } from '../figures.ts';
import {
  absenceMsMin,
  absencesMin,
  damageKeptMs,
  damagesMin,
  flapTimes,
  peersPerQuarantine,
  symptomMs,
} from '../limits.ts';
import { Incidents } from './incidents.ts';

interface Presence {
  readonly generation: number;
  /** Undefined while the peer answers. */
  awaySinceMs: number | undefined;
  /** The peer has announced the end of this generation. */
  isStopping: boolean;
}

/** The evidence that peers are harmful. Every peer collects it, so a new manager has it too. */
export class Symptoms {
  /** The peers on which a release fails that works elsewhere, by name, with the cause. Package `hosting` sets it. */
  failingHosts: ReadonlyMap<string, string> = new Map();
  readonly #presences = new Map<PeerId, Presence>();
  readonly #absences = new Incidents();
  readonly #damages = new Incidents();

  onView({ peers }: View, nowMs: number, busyPeers?: Pick<BusyPeers, 'isBehind'>): void {
    for (const peer of peers) this.#observe(peer, nowMs, busyPeers?.isBehind(peer.address) === true);
    if (this.#presences.size === peers.length) return;

    const known = new Set(peers.map(({ id }) => id));
    for (const id of this.#presences.keys()) {
      if (known.has(id)) continue;
      this.#presences.delete(id);
      this.clear(id);
    }
  }

  onStopping(peer: PeerId): void {
    const presence = this.#presences.get(peer);
    if (presence !== undefined) presence.isStopping = true;
  }

  onDamage(peer: PeerId, nowMs: number): void {
    this.#damages.add(peer, nowMs);
  }

  clear(peer: PeerId): void {
    this.#absences.remove(peer);
    this.#damages.remove(peer);
  }

  /** Returns why a peer is harmful; undefined if it is not. */
  causeFor({ id, name }: PeerInfo, view: View, nowMs: number): string | undefined {
    if (this.#hasBadDisk(id, nowMs)) return 'its disk returned damaged data repeatedly';
    if (this.#isFlapping(id, view, nowMs))
      return `it crashed or lost its links at least ${absencesMin} times in ${seconds(symptomMs)}`;

    return this.failingHosts.get(name);
  }

  /** Whether a disk has just returned damaged data, but not yet often enough for a verdict. */
  hasSuspectDisk(nowMs: number): boolean {
    const peers = [...this.#presences.keys()];
    return peers.some((peer) => this.#hasRecentDamage(peer, nowMs) && !this.#hasBadDisk(peer, nowMs));
  }

  /** An absence counts when it ends. A quick restart shows only as a new generation. */
  #observe({ id, generation, status }: PeerInfo, nowMs: number, isOverloaded: boolean): void {
    const isAway = status === 'suspected' || status === 'dead';
    const presence = this.#presences.get(id);

    if (presence?.generation !== generation) {
      if (presence?.isStopping === false) this.#absences.add(id, nowMs);
      this.#presences.set(id, { generation, awaySinceMs: undefined, isStopping: false });
    } else if (isAway) {
      presence.awaySinceMs ??= nowMs;
    } else {
      const awayMs = nowMs - (presence.awaySinceMs ?? nowMs);
      if (awayMs >= absenceMsMin && !isOverloaded) this.#absences.add(id, nowMs);
      presence.awaySinceMs = undefined;
    }
  }

  #hasRecentDamage(peer: PeerId, nowMs: number): boolean {
    return this.#damages.countSince(peer, nowMs - symptomMs) > 0;
  }

  #hasBadDisk(peer: PeerId, nowMs: number): boolean {
    return this.#hasRecentDamage(peer, nowMs) && this.#damages.countSince(peer, nowMs - damageKeptMs) >= damagesMin;
  }

  /** QUAR-3: if other peers come and go too, the cause is this observer, the network or a shared machine. */
  #isFlapping(peer: PeerId, { self, peers }: View, nowMs: number): boolean {
    const countOf = (id: PeerId): number => this.#absences.countSince(id, nowMs - symptomMs);
    if (peer === self || countOf(peer) < absencesMin) return false;

    const others = peers
      .filter(({ id, status }) => id !== peer && id !== self && (status === 'alive' || countOf(id) > 0))
      .map(({ id }) => countOf(id))
      .sort((a, b) => b - a);
    // In a large system a few others may be harmful too.
    const usual = others[Math.floor(others.length / peersPerQuarantine)] ?? 0;
    return countOf(peer) > flapTimes * usual;
  }
}
