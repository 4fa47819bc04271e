import { type Bytes, encode, type Random } from '../../foundation/base/index.ts';
import type { Universe } from '../../foundation/world/simulated/index.ts';
import type { ShareScope } from '../../management/httpApi/index.ts';
import { Coordinator, Hub, type HubListener, roundMs } from '../../video/coordinator/index.ts';
import {
  type Announcement,
  announce,
  announcementPage,
  announcementsPerPage,
  hexOf,
  keyBytes,
  latencyFor,
  pieceBytes,
  playlistSegments,
  type StreamInfo,
  segmentMs,
  streamPaths,
  Timeline,
} from '../../video/stream/index.ts';
import type { HttpRequest } from '../../video/swarm/index.ts';
import { cheapCryptography } from './cheapCryptography.ts';
import { peerRate, takeoverMs } from './limits.ts';
import { Line } from './lines.ts';

export interface StreamOptions {
  /** In bits per second, the lowest first. */
  readonly bandwidths: readonly number[];
  readonly share: ShareScope;
  /** Number of segments of a file; 0: the stream is live. */
  readonly segments: number;
}

export interface SimulatedPeer {
  readonly line: Line;
  readonly hub: Hub;
  /** The callbacks that close its WebSockets. */
  readonly sockets: Set<() => void>;
  isAlive: boolean;
  toCoordinator: HubListener | undefined;
}

const peerCount = 3;
/** The delay between two peers. */
const peerDelayMs = 1;

/** Three peers that serve one stream, with the real hubs and coordinator. The ingest and its placement are modelled. */
export class SimulatedPeers {
  readonly peers: readonly SimulatedPeer[];
  /** The bytes that the peers have sent to viewers, and the part of them that is not video. */
  readonly sent = { bytes: 0, controlBytes: 0 };
  coordinator: Coordinator | undefined;
  /** Wraps each round of the coordinator, so that a benchmark can time it. */
  aroundRound = (round: () => void): void => round();
  readonly #universe: Universe;
  readonly #random: Random;
  /** The segments do not depend on what the viewers do, so that two runs can be compared. */
  readonly #contents: Random;
  readonly #options: StreamOptions;
  readonly #secretKey: Bytes;
  readonly #timelines: readonly Timeline[];
  readonly #files = new Map<string, Bytes>();
  readonly #backbone = new Line({ up: peerRate, down: peerRate }, peerDelayMs / 2);
  #epoch = 1;
  #next = 0;
  #isIngesting = true;

  constructor(universe: Universe, options: StreamOptions) {
    this.#universe = universe;
    this.#random = universe.random.fork();
    this.#contents = this.#random.fork();
    this.#options = options;
    this.#secretKey = Uint8Array.from({ length: keyBytes }, () => this.#random.below(256));
    this.#timelines = options.bandwidths.map(() => new Timeline());
    this.peers = Array.from({ length: peerCount }, () => this.#createPeer());
    this.startCoordinator();
    while (this.#next < (options.segments || playlistSegments)) this.#produce();

    const every = (periodMs: number, run: () => void): void => {
      universe.after(periodMs, () => every(periodMs, run));
      run();
    };

    if (options.segments === 0) every(segmentMs, () => this.#isIngesting && this.#produce());
    every(roundMs, () => this.aroundRound(() => this.coordinator?.round(1)));
  }

  /** `sites`: the number of sites that the peers know of. */
  info(sites = 0): StreamInfo {
    const { bandwidths, share, segments } = this.#options;
    return {
      name: 'test',
      isLive: segments === 0,
      segments,
      publicKey: hexOf(cheapCryptography.publicKeyOf(this.#secretKey)),
      share,
      renditions: bandwidths.map((bandwidth) => ({ bandwidth, width: 0, height: 0, codecs: '' })),
      latencyMs: latencyFor(sites),
      mirrors: Array.from({ length: peerCount - 1 }, (_, i) => `mirror${i}`),
      stunUrls: [],
      countsUsage: true,
    };
  }

  segmentOf({ hash }: Announcement): Bytes | undefined {
    return this.#files.get(streamPaths.segment(hash));
  }

  /** Returns the body of an HTTP response. */
  serve({ path, range }: HttpRequest): Bytes | undefined {
    const [, rendition, from] = /^(\d)\.announcements\?from=(\d+)$/.exec(path) ?? [];
    if (rendition === undefined) return this.#files.get(path)?.subarray(range?.from, range?.to);

    const all = this.#timelines[Number(rendition)]!.last(this.#options.segments || playlistSegments);
    const page = all.filter(({ sequence }) => sequence >= Number(from)).slice(0, announcementsPerPage);
    return encode(
      announcementPage,
      page.map(({ signed }) => signed),
    );
  }

  stopCoordinator(): void {
    this.coordinator = undefined;
    for (const peer of this.peers) peer.toCoordinator = undefined;
  }

  startCoordinator(): void {
    const coordinator = new Coordinator(this.info(), this.#random.fork());
    this.coordinator = coordinator;
    for (const peer of this.peers.filter(({ isAlive }) => isAlive)) {
      peer.toCoordinator = coordinator.connect((order) => this.#pass(() => peer.hub.onOrder(order)));
      peer.hub.onCoordinator();
    }
  }

  /** Kills a peer. Another one takes over its jobs after `takeoverMs`. */
  kill(peer: SimulatedPeer, jobs: { readonly isCoordinator?: boolean; readonly isIngest?: boolean }): void {
    peer.isAlive = false;
    peer.toCoordinator?.onClose();
    peer.toCoordinator = undefined;
    for (const close of [...peer.sockets]) close();
    if (jobs.isCoordinator) this.stopCoordinator();
    if (jobs.isIngest) this.#isIngesting = false;

    this.#universe.after(takeoverMs, () => {
      if (jobs.isCoordinator) this.startCoordinator();
      if (jobs.isIngest) this.#epoch++;
      this.#isIngesting ||= jobs.isIngest === true;
    });
  }

  #createPeer(): SimulatedPeer {
    const info = this.info();
    const hub = new Hub({
      cryptography: cheapCryptography,
      secretKey: this.#secretKey,
      info: () => info,
      nowMs: () => this.#universe.nowMs,
      wallMs: () => this.#universe.nowMs,
      randomHex: (digits) => this.#random.hex(digits),
      toCoordinator: (event) => {
        const link = peer.toCoordinator;
        this.#pass(() => link === peer.toCoordinator && link?.onEvent(event));
      },
    });

    const line = new Line({ up: peerRate, down: peerRate }, peerDelayMs);
    const peer: SimulatedPeer = { line, hub, sockets: new Set(), isAlive: true, toCoordinator: undefined };
    return peer;
  }

  #pass(arrive: () => void): void {
    this.#backbone.send(this.#universe, this.#backbone, 1, arrive);
  }

  #produce(): void {
    const sequence = this.#next++;
    for (const [rendition, bandwidth] of this.#options.bandwidths.entries()) {
      const bytes = new Uint8Array(
        Math.round((bandwidth * segmentMs * (0.95 + this.#contents.fraction() / 10)) / 8_000),
      );
      for (let at = 0; at < bytes.length; at += pieceBytes)
        for (let i = 0; i < 8; i++) bytes[at + i] = this.#contents.below(256);

      const epoch = this.#epoch;
      const init = Uint8Array.of(rendition);
      const entry = { rendition, epoch, sequence, discontinuity: epoch - 1, startMs: 0, durationMs: segmentMs, init };
      const announcement = announce(cheapCryptography, this.#secretKey, entry, bytes);
      this.#timelines[rendition]!.add(announcement);
      this.#files.set(streamPaths.segment(announcement.hash), bytes);
      if (this.#options.segments === 0) for (const { hub } of this.peers) hub.publish(announcement, bytes);
    }
  }
}
