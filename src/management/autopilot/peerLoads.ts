import { encode, f64, type Infer, parse, record, varint } from '../../foundation/base/index.ts';
import type { Fact, PeerId } from '../../foundation/membership/index.ts';
import { peersPerPeriod, periodsKnown, publishMs } from './limits.ts';

/** The load that a peer publishes to all others (topic `load/ID`). Shares are in thousandths. */
const loadFact = record({
  /** The work of its thread: shares of a core. */
  slow: varint,
  fast: varint,
  /** How much work it does in a millisecond of its thread; 0 if it was idle. */
  speed: f64,
  cores: varint,
  diskUsed: varint,
  diskFreeBytes: f64,
  copies: varint,
  leads: varint,
  /** Microseconds. */
  sync: varint,
});

/** The load of a peer as it reported it. */
export interface PeerLoad {
  /** Shares of a core. */
  readonly slow: number;
  readonly fast: number;
  readonly speed: number;
  readonly cores: number;
  /** The used share of its disk, from 0 to 1. */
  readonly diskUsed: number;
  readonly diskFreeBytes: number;
  readonly copies: number;
  readonly leads: number;
  readonly syncMs: number;
}

/** The used share of a peer's disk with this many more bytes on it; undefined if the disk was not measured. */
export function diskUsedWith(load: PeerLoad | undefined, bytes: number): number | undefined {
  if (load === undefined || (load.diskUsed === 0 && load.diskFreeBytes === 0)) return undefined;
  if (load.diskUsed >= 1 || load.diskFreeBytes <= 0) return 1;
  return load.diskUsed + (bytes * (1 - load.diskUsed)) / load.diskFreeBytes;
}

const topicPrefix = 'load/';

export function loadHint(peer: PeerId, version: number, load: PeerLoad): Fact {
  const { slow, fast, diskUsed, syncMs } = load;
  const thousandths = { slow: share(slow), fast: share(fast), diskUsed: share(diskUsed) };
  const bytes = encode(loadFact, { ...load, ...thousandths, sync: Math.round(syncMs * 1000) });
  return { topic: topicPrefix + peer, version, bytes };
}

function share(value: number): number {
  return Math.round(Math.max(0, value) * 1000);
}

function loadIn({ slow, fast, diskUsed, sync, ...others }: Infer<typeof loadFact>): PeerLoad {
  return { ...others, slow: slow / 1000, fast: fast / 1000, diskUsed: diskUsed / 1000, syncMs: sync / 1000 };
}

/** How often the peers of a system of that size publish their load. */
export function publishEveryMs(peers: number): number {
  return publishMs * Math.max(1, peers / peersPerPeriod);
}

/** The loads that the peers have published. */
export class PeerLoads {
  readonly #loads = new Map<PeerId, { readonly load: PeerLoad; readonly version: number; readonly heardMs: number }>();

  learn({ topic, version, bytes }: Fact, nowMs: number): void {
    if (!topic.startsWith(topicPrefix)) return;
    const parsed = parse(loadFact, bytes);
    const peer = topic.slice(topicPrefix.length);
    if (!parsed.ok || (this.#loads.get(peer)?.version ?? -1) >= version) return;
    this.#loads.set(peer, { load: loadIn(parsed.value), version, heardMs: nowMs });
  }

  /** Undefined if the peer has published nothing for long: unknown is not idle. */
  of(peer: PeerId, nowMs: number, peers: number): PeerLoad | undefined {
    const known = this.#loads.get(peer);
    return known !== undefined && nowMs - known.heardMs < periodsKnown * publishEveryMs(peers) ? known.load : undefined;
  }

  /** The version of the last load of a peer; 0 if there is none. A restarted peer continues from it. */
  versionOf(peer: PeerId): number {
    return this.#loads.get(peer)?.version ?? 0;
  }

  /** Removes the loads of peers that are not known any more, and returns their topics. */
  removeStrangers(isKnown: (peer: PeerId) => boolean): readonly string[] {
    const gone = [...this.#loads.keys()].filter((peer) => !isKnown(peer));
    for (const peer of gone) this.#loads.delete(peer);
    return gone.map((peer) => topicPrefix + peer);
  }
}
