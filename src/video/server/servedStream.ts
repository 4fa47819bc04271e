import { join } from 'node:path';
import type { WebSocket } from 'ws';
import {
  audienceOf,
  holdersOf,
  isSurplusCopy,
  type PlacedStream,
  type StreamState,
  type VideoPeer,
} from '../../apps/hosting/index.ts';
import { viewerPathPrefix } from '../../apps/runner/index.ts';
import type { Bytes } from '../../foundation/base/index.ts';
import { bytesOfHex, latencyFor, type StreamInfo, type StreamStatus, streamPaths } from '../stream/index.ts';
import type { Grant } from '../swarm/index.ts';
import type { Ffmpeg } from './encoding/ffmpeg.ts';
import { lingerMs, mirrorsMax } from './limits.ts';
import { LiveMedia } from './media/liveMedia.ts';
import type { Media } from './media/media.ts';
import type { SegmentCache } from './media/segmentCache.ts';
import { StoredFile } from './media/storedFile.ts';
import { Coordination } from './peers/coordination.ts';
import type { PeerSockets } from './peers/peerSockets.ts';
import { Recorder } from './recording/recorder.ts';
import { isLoopbackUrl } from './viewers/addresses.ts';
import { unpackCaptions } from './viewers/captions.ts';
import { type EgressBudget, EgressMeter } from './viewers/egress.ts';
import { grantOf } from './viewers/linkToken.ts';
import { SiteMap } from './viewers/siteMap.ts';

/** The parts of the video process that all streams share. */
export interface StreamServices {
  readonly peer: string;
  readonly bootId: string;
  /** The folder with the files of all streams. */
  readonly media: string;
  readonly ffmpeg: Ffmpeg;
  readonly cache: SegmentCache;
  readonly peers: PeerSockets;
  readonly budget: EgressBudget;
}

/** The sender of a request. */
export interface Visitor {
  /** Whether it is on this machine. */
  readonly isLocal: boolean;
  readonly address: string;
  /** The token of its link; empty if it has none. */
  readonly token: string;
}

/** One stream on one peer. */
export class ServedStream {
  readonly coordination: Coordination;
  readonly egress: EgressMeter;
  readonly sites: SiteMap;
  /** The WebSockets of its viewers. */
  readonly sockets = new Set<WebSocket>();
  readonly #services: StreamServices;
  readonly #media: LiveMedia | StoredFile;
  #placed: PlacedStream;
  #peers: readonly VideoPeer[] = [];
  /** The last live segments of a stream that has just become a file. */
  #lastLive: Media | undefined;

  constructor(placed: PlacedStream, services: StreamServices, lastLive?: Media) {
    this.#lastLive = lastLive;
    if (lastLive !== undefined) setTimeout(() => (this.#lastLive = undefined), lingerMs).unref();

    const { stream } = placed;
    const { id, source } = stream;
    this.#services = services;
    this.#placed = placed;
    this.sites = new SiteMap(stream.sites);
    this.egress = new EgressMeter(services.budget);
    this.coordination = new Coordination(stream, services.peers, () => this.#description);

    const folder = join(services.media, id);
    const keys = { secretKey: bytesOfHex(stream.secretKey), publicKey: bytesOfHex(stream.publicKey) };
    this.#media =
      source.kind === 'file'
        ? new StoredFile({ ...services, id, index: source.index, folder })
        : new LiveMedia({
            ...services,
            id,
            source,
            heights: stream.heights,
            ...keys,
            recorder: stream.isRecorded ? new Recorder({ id, folder, ...keys, peers: services.peers }) : undefined,
            onSegment: (announcement, bytes) => this.coordination.hub.publish(announcement, bytes),
          });
  }

  get name(): string {
    return this.#placed.stream.name;
  }

  get isStopped(): boolean {
    return this.#placed.stream.isStopped;
  }

  /** Whether the loop `admission` refuses new viewers. */
  get isFull(): boolean {
    return this.#placed.placement.isFull;
  }

  get media(): Media {
    return this.#media.renditions.length === 0 ? (this.#lastLive ?? this.#media) : this.#media;
  }

  get isLive(): boolean {
    return this.#media instanceof LiveMedia;
  }

  get status(): StreamStatus {
    const { title } = this.#placed.stream;
    const phase = this.#media instanceof LiveMedia ? this.#media.phase : 'ended';
    return { phase, ...(title ? { title } : {}), hasRecording: !this.isLive };
  }

  get state(): StreamState {
    const { renditions, state, bytesPerSecond } = this.#media;
    const { audience } = this.coordination;
    const sites = this.#placed.stream.sites && this.coordination.summarise(this.sites.names);
    const sent = { originBytes: this.egress.bytes, originBytesPerSecond: this.egress.bytesPerSecond };
    const counters = { ...sent, mediaBytesPerSecond: bytesPerSecond, sockets: this.sockets.size };
    return {
      renditions: renditions.length,
      ...state,
      counters: { ...counters, ...(audience && { audience }), ...(sites && { sites }) },
    };
  }

  /** Returns a segment or an initialization section. */
  async read(hash: string): Promise<Bytes | 'unknown' | 'unavailable'> {
    const live = await this.#lastLive?.read(hash);
    return typeof live === 'object' ? live : this.#media.read(hash);
  }

  grantOf(token: string): Grant | undefined {
    return grantOf(this.#placed.stream, token);
  }

  /** Whether a viewer may watch now (TV-8). */
  admits(grant: Grant | undefined): boolean {
    const { linkSeries } = this.#placed.stream;
    return linkSeries === undefined || (grant?.series === linkSeries && Date.now() < grant.expiresAtMs);
  }

  captionsAt(path: string): Buffer | undefined {
    const found = this.#placed.stream.captions?.find(({ language }) => streamPaths.captions(language) === path);
    return found && unpackCaptions(found);
  }

  /** Returns the description for a new viewer. Only a viewer on this machine gets loopback addresses. */
  infoFor({ isLocal, address, token }: Visitor): StreamInfo {
    const { name, title, captions = [], sites, linkSeries } = this.#placed.stream;
    const folder = linkSeries === undefined ? name : `${name}~${token}`;
    const info = this.#description;
    const isUsable = (url: string): boolean => url !== '' && (isLocal || !isLoopbackUrl(url));
    const at = this.#peers.findIndex(({ peer }) => peer === this.#services.peer);

    // Each peer names those that follow it, which spreads the viewers of a lost one.
    const urls = [...this.#peers.slice(at + 1), ...this.#peers.slice(0, Math.max(0, at))].map(({ url }) => url);
    const mirrors = [...new Set(urls)].filter((url) => isUsable(url) && url !== this.#peers[at]?.url);
    const offered = Math.max(1, info.renditions.length - this.#placed.placement.droppedRenditions);
    return {
      ...info,
      phase: this.status.phase,
      ...(title ? { title } : {}),
      captions: captions.map(({ language, label }) => ({ language, label, path: streamPaths.captions(language) })),
      countsUsage: sites !== undefined,
      share: this.sites.find(address) === undefined ? 'off' : info.share,
      renditions: info.renditions.slice(0, offered),
      mirrors: mirrors.slice(0, mirrorsMax).map((url) => `${url}${viewerPathPrefix}${folder}/`),
      stunUrls: [...new Set(this.#peers.map(({ stunUrl }) => stunUrl))].filter(isUsable).slice(0, 2),
    };
  }

  follow(placed: PlacedStream, peers: readonly VideoPeer[]): void {
    const { stream, placement } = placed;
    const { peer } = this.#services;
    this.#placed = placed;
    this.#peers = peers;
    if (stream.isStopped) this.#closeSockets();
    this.coordination.follow(stream.isStopped ? '' : placement.coordinator, placement.originSlots);

    if (this.#media instanceof LiveMedia) return this.#followLive(this.#media);

    const action = placement.copies.includes(peer) ? 'store' : isSurplusCopy(peer, placed, peers) ? 'delete' : 'keep';
    this.#media.follow(action, holdersOf(stream, peers));
  }

  /** Returns the handler of a WebSocket from another peer; undefined if this peer does not offer the service now. */
  peerService(service: string, words: readonly string[]): ((socket: WebSocket) => void) | undefined {
    return service === 'coordinator' ? this.coordination.service : this.#media.peerService(service, words);
  }

  close(): void {
    this.#closeSockets();
    this.coordination.follow('', 1);
    this.#media.close();
  }

  #followLive(media: LiveMedia): void {
    const { stream, placement } = this.#placed;
    const { peer: self, bootId } = this.#services;
    const sources = this.#peers
      .filter(({ peer, streams }) => placement.copies.includes(peer) || streams[stream.id]?.recording?.hasSegments)
      .map(({ peer }) => peer)
      .filter((peer) => peer !== self);
    media.setRecording(placement.copies.includes(self), sources);
    if (stream.isEnded) return media.end();

    const ingest = stream.isStopped ? '' : placement.ingest;
    const isIngest = ingest === self && placement.ingestBootId === bootId;
    media.setListening(!stream.isStopped);
    media.follow(ingest, isIngest ? placement.epoch : undefined);
  }

  #closeSockets(): void {
    for (const socket of this.sockets) socket.terminate();
  }

  get #description(): StreamInfo {
    const { stream, placement } = this.#placed;
    const { name, publicKey, share, source } = stream;
    const { renditions, segments } = this.#media;
    const latencyMs = latencyFor(audienceOf(placement, this.#peers)?.sites ?? 0);
    const isLive = source.kind !== 'file';
    return { name, isLive, segments, publicKey, share, renditions, latencyMs, mirrors: [], stunUrls: [] };
  }
}
