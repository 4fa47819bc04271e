import { assert } from '../../base/index.ts';
import {
  channelTickMs,
  overtakingHeartbeats,
  roundTripSamples,
  silentMs,
  silentMsMax,
  silentRoundTrips,
  slowRoundTripMs,
  slowSilenceMs,
  steadyMs,
} from './limits.ts';

/** The ways to open a connection to a peer, the best first. */
export const pathKinds = ['direct', 'dial-back', 'forwarded'] as const;
export type PathKind = (typeof pathKinds)[number];

/**
 * `blocked`: open connections work, but new ones fail, as after a firewall was turned on. `silent`: packets are lost,
 * or the peer is stalled. `closed`: the peer has ended the channel.
 */
const pathStates = ['responsive', 'blocked', 'silent', 'closed'] as const;

/** A way to a peer. One channel monitors it. */
export interface Path {
  readonly channel: string;
  readonly peer: string;
  /** The port of that peer, as it announces it. */
  readonly address: string;
  readonly kind: PathKind;
  /** The third peer of a forwarded path. */
  readonly via: string | undefined;
  readonly state: (typeof pathStates)[number];
  readonly roundTripMs: number;
}

/** The part of the table that a process with streams needs. */
export interface Paths {
  /** The best path to each peer. */
  readonly best: readonly Path[];
  /** All channels that are not broken. */
  readonly channels: readonly string[];
  /** The forwarded channels that a link between the two peers has replaced. */
  readonly superseded: readonly string[];
}

export const noPaths: Paths = { best: [], channels: [], superseded: [] };

type PathIdentity = Omit<Path, 'state' | 'roundTripMs'>;

interface Entry {
  readonly identity: PathIdentity;
  isClosed: boolean;
  /** The last dial on this direct path failed. */
  hasDialFailed: boolean;
  /** The other peer reports that it cannot make its part of a new connection. */
  isBlockedThere: boolean;
  /** The time since the last heartbeat. */
  quietMs: number;
  /** How long it has been responsive without a break. */
  responsiveMs: number;
  /** The last round trips, the newest first. */
  samples: readonly number[];
  /** The heartbeats of each other channel to the same peer since this one became silent. */
  readonly overtakenBy: Map<string, number>;
}

/** Ranks the paths to other peers by the heartbeats of their channels, and decides when one is broken. */
export class PathTable {
  readonly #byChannel = new Map<string, Entry>();
  /** The oldest first, so that equal paths keep their order. */
  readonly #byPeer = new Map<string, readonly Entry[]>();

  add(identity: PathIdentity): void {
    const { channel, peer } = identity;
    assert(!this.has(channel), 'each channel has its own id');

    const entry = {
      identity,
      isClosed: false,
      hasDialFailed: false,
      isBlockedThere: false,
      quietMs: 0,
      responsiveMs: 0,
      samples: [],
      overtakenBy: new Map(),
    };
    this.#byChannel.set(channel, entry);
    this.#byPeer.set(peer, [...this.#entriesOf(peer), entry]);
  }

  has(channel: string): boolean {
    return this.#byChannel.has(channel);
  }

  onHeartbeat(channel: string, roundTripMs: number, isBlockedThere: boolean): void {
    const entry = this.#byChannel.get(channel);
    if (entry === undefined) return;

    entry.isBlockedThere = isBlockedThere;
    entry.quietMs = 0;
    entry.overtakenBy.clear();
    entry.samples = [roundTripMs, ...entry.samples].slice(0, roundTripSamples);

    for (const { overtakenBy } of this.#entriesOf(entry.identity.peer).filter(isSilent))
      overtakenBy.set(channel, (overtakenBy.get(channel) ?? 0) + 1);
  }

  /** A busy peer sends no heartbeats. Its channels become silent, so that new streams avoid it, but do not break. */
  onBusy(peer: string): void {
    for (const entry of this.#entriesOf(peer)) entry.quietMs = Math.min(entry.quietMs, silentMsMax / 2);
  }

  onDial(peer: string, hasFailed: boolean): void {
    for (const entry of this.#entriesOf(peer)) if (entry.identity.kind === 'direct') entry.hasDialFailed = hasFailed;
  }

  /** Whether this peer cannot make its part of a new connection: the dial, or the half that leads to the third peer. */
  isBlockedHere(channel: string): boolean {
    const entry = this.#byChannel.get(channel);
    const via = entry?.identity.via;
    if (via === undefined) return entry?.hasDialFailed ?? false;

    // The forwarder of a peer that has stopped or stalls still passes heartbeats.
    return !this.#entriesOf(via).some((one) => isLink(one) && this.#stateOf(one) === 'responsive');
  }

  /** The streams of a closed channel stay until it is broken: the runner of a stopped peer completes its responses. */
  onClose(channel: string): void {
    const entry = this.#byChannel.get(channel);
    if (entry !== undefined) entry.isClosed = true;
  }

  /** Advances the time by one tick. Removes the channels that are broken now, and returns their ids. */
  tick(): readonly string[] {
    const entries = [...this.#byChannel.values()];
    for (const entry of entries) {
      entry.quietMs += channelTickMs;
      entry.responsiveMs = this.#stateOf(entry) === 'responsive' ? entry.responsiveMs + channelTickMs : 0;
    }

    const broken = entries.filter(isBroken);
    for (const entry of broken) this.#remove(entry);
    return broken.map(({ identity }) => identity.channel);
  }

  /** Returns the path for new streams to a peer; undefined if none is responsive. */
  usable(peer: string): Path | undefined {
    const best = this.#best(peer);
    return best?.state === 'responsive' ? best : undefined;
  }

  /** Returns the usable path if it needs no third peer. Only such a path may be a part of a forwarded one (NET-2). */
  link(peer: string): Path | undefined {
    const path = this.usable(peer);
    return path?.kind === 'forwarded' ? undefined : path;
  }

  /** Whether the peer answers late on all its channels. Busy signals may keep it alive all the same. */
  isSlow(peer: string): boolean {
    const open = this.#entriesOf(peer).filter(({ isClosed }) => !isClosed);
    return open.length > 0 && open.every(isLate);
  }

  /** How much the median round trip to a peer exceeds the shortest. */
  jitterMs(peer: string): number {
    const path = this.usable(peer);
    const sorted = (path && this.#byChannel.get(path.channel))?.samples.toSorted((a, b) => a - b) ?? [];
    return sorted.length === 0 ? 0 : sorted[sorted.length >> 1]! - sorted[0]!;
  }

  /** Whether a link to the peer has been responsive for this long. */
  hasLinkFor(peer: string, ms: number): boolean {
    return this.#entriesOf(peer).some((entry) => isLink(entry) && entry.responsiveMs >= ms);
  }

  get paths(): Paths {
    const superseded = [...this.#byChannel.values()].filter(
      (entry) => !isLink(entry) && this.hasLinkFor(entry.identity.peer, steadyMs),
    );
    return {
      best: [...this.#byPeer.keys()].flatMap((peer) => this.#best(peer) ?? []),
      channels: [...this.#byChannel.keys()],
      superseded: superseded.map(({ identity }) => identity.channel),
    };
  }

  #best(peer: string): Path | undefined {
    const paths = this.#entriesOf(peer).map((entry) => ({
      ...entry.identity,
      state: this.#stateOf(entry),
      roundTripMs: roundTripOf(entry),
    }));
    return paths.sort(
      (a, b) =>
        pathStates.indexOf(a.state) - pathStates.indexOf(b.state) ||
        pathKinds.indexOf(a.kind) - pathKinds.indexOf(b.kind),
    )[0];
  }

  #stateOf(entry: Entry): Path['state'] {
    if (entry.isClosed) return 'closed';
    if (isSilent(entry)) return 'silent';
    return entry.isBlockedThere || this.isBlockedHere(entry.identity.channel) ? 'blocked' : 'responsive';
  }

  #entriesOf(peer: string): readonly Entry[] {
    return this.#byPeer.get(peer) ?? [];
  }

  #remove(entry: Entry): void {
    const { channel, peer } = entry.identity;
    this.#byChannel.delete(channel);

    const others = this.#entriesOf(peer).filter((one) => one !== entry);
    if (others.length === 0) this.#byPeer.delete(peer);
    else this.#byPeer.set(peer, others);
  }
}

function isLink({ identity }: Entry): boolean {
  return identity.kind !== 'forwarded';
}

/** A full queue on a slow line delays heartbeats, so the timeout grows with the last round trip. */
function isSilent({ quietMs, samples: [lastMs = 0] }: Entry): boolean {
  return quietMs >= silentMs + silentRoundTrips * lastMs;
}

function isLate({ quietMs, samples: [lastMs = 0, earlierMs = 0] }: Entry): boolean {
  return quietMs >= slowSilenceMs || Math.min(lastMs, earlierMs) >= slowRoundTripMs;
}

/**
 * NET-3: silence alone may be a stalled peer, whose streams are intact. Such a peer answers on all channels when it
 * continues. So only repeated heartbeats on another channel prove that the fault is in the path.
 */
function isBroken({ quietMs, overtakenBy }: Entry): boolean {
  return quietMs >= silentMsMax || [...overtakenBy.values()].some((count) => count >= overtakingHeartbeats);
}

/** In steps of 0.1 ms; 0 before the first measurement. */
function roundTripOf({ samples }: Entry): number {
  return samples.length === 0 ? 0 : Math.round(10 * Math.min(...samples)) / 10;
}
