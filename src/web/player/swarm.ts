import type Hls from 'hls.js';
import type { FragmentLoaderContext, HlsConfig, PlaylistLoaderContext } from 'hls.js';
import { type Bytes, concatBytes, textOfBytes } from '../../foundation/base/index.ts';
import { streamUrlOf, WebHost, type WebPlatform } from '../../video/client/index.ts';
import { masterPlaylist, playbackRateFor, type StreamInfo, streamPaths } from '../../video/stream/index.ts';
import { Counters, type Segment, type SwarmStats, Viewer } from '../../video/swarm/index.ts';
import {
  pausedMsMax,
  progressMs,
  routineStatusMs,
  settleMs,
  startExcessMsMax,
  urgentStatusMs,
  watchMs,
} from './limits.ts';
import { LivePlaylist } from './livePlaylist.ts';
import { type Load, type Loaded, loaderOf } from './loaders.ts';
import { StallClock } from './stallClock.ts';
import { StatusWatch } from './statusWatch.ts';

export interface SwarmOptions {
  /** With false the viewer gets everything from the peers, and reveals its address to no other viewer. Default: true. */
  readonly sharing?: boolean;
  /** Gets a line for each change of a parent, each ban, and each fallback to HTTP. For example `console.debug`. */
  readonly onDebug?: (line: string) => void;
}

const platform: WebPlatform = {
  createSocket: (url) => new WebSocket(url),
  createPeer: (configuration) => new RTCPeerConnection(configuration),
};

/** Gets the segments of one stream for hls.js, from other viewers where possible. */
export class Swarm {
  /** Pass it to the constructor of hls.js. It needs no worker, which a content security policy might forbid. */
  readonly config: Partial<HlsConfig>;
  /** Has the phase and the title of the stream. */
  readonly watch: StatusWatch;
  readonly #url: URL;
  readonly #platform: WebPlatform;
  #stream: { readonly info: StreamInfo; readonly viewer: Viewer; readonly playlist: LivePlaylist } | undefined;
  #hls: Hls | undefined;
  #isSharing: boolean;
  #isOutdated = false;
  /** The start of the live segment that was played last, in milliseconds since 1970. */
  #playedMs = 0;
  /** The count of the source's restarts: the highest that was announced, and the one at the last question. */
  #restarts = { announced: 0, checked: 0 };
  #watchTimer: ReturnType<typeof setInterval> | undefined;
  #pauseTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(url: string | URL, { sharing = true, onDebug }: SwarmOptions = {}) {
    // A page that is rendered on a server has no location.
    this.#url = streamUrlOf(new URL(url, globalThis.location?.href));
    this.watch = new StatusWatch(this.#url);
    this.#platform = { ...platform, onDebug };
    this.#isSharing = sharing;
    this.config = {
      pLoader: loaderOf<PlaylistLoaderContext>((...args) => this.#loadPlaylist(...args)),
      fLoader: loaderOf<FragmentLoaderContext>((...args) => this.#loadFragment(...args)),
      enableWorker: false,
      lowLatencyMode: false,
      testBandwidth: false,
      // The default counts segments. This placeholder is replaced by the latency of the stream.
      liveSyncDuration: 5,
      backBufferLength: 30,
    };
  }

  /** The description of the stream; undefined until it is loaded. */
  get info(): StreamInfo | undefined {
    return this.#stream?.info;
  }

  /** The reason why the stream could not be loaded, as a sentence; otherwise empty. */
  get problem(): string {
    return this.watch.error?.message ?? '';
  }

  /** Whether the renditions have changed. The next playlist then fails, and the stream must be loaded again. */
  get isOutdated(): boolean {
    return this.#isOutdated;
  }

  get stats(): SwarmStats {
    return this.#stream?.viewer.stats ?? new Counters().stats(0);
  }

  get sharing(): boolean {
    return this.#isSharing;
  }

  set sharing(isOn: boolean) {
    this.#isSharing = isOn;
    this.#stream?.viewer.setSharing(isOn);
  }

  /** Loads the stream into `hls`, which must have been created with `config`. Destroying `hls` leaves the swarm. */
  attach(hls: Hls): Hls {
    const { Events } = hls.constructor as typeof Hls;
    this.#hls = hls;
    hls.on(Events.DESTROYING, () => this.#detach());
    hls.on(Events.FRAG_CHANGED, (_, { frag }) => {
      this.#playedMs = frag.programDateTime ?? 0;
    });
    hls.on(Events.MEDIA_ATTACHED, (_, { media }) => {
      this.#followStream(media);
      this.#followPauses(hls, media);
      this.#keepLatency(hls, media);
    });

    hls.loadSource(new URL(streamPaths.master, this.#url).href);
    return hls;
  }

  #detach(): void {
    clearTimeout(this.#pauseTimer);
    clearInterval(this.#watchTimer);
    this.#hls = undefined;
    this.#stream?.viewer.select(undefined);
  }

  /** Counts stalls, and asks the peers for the reason when video is missing. */
  #followStream(media: HTMLMediaElement): void {
    const clock = new StallClock();

    clearInterval(this.#watchTimer);
    this.#watchTimer = setInterval(() => {
      if (this.#stream === undefined) return;

      const { info, viewer, playlist } = this.#stream;
      const stalledMs = clock.take(media);
      const isSourceAway = info.isLive && (this.watch.status?.phase ?? 'live') !== 'live';
      if (!isSourceAway && !playlist.isHeld) viewer.counters.stalledMs += stalledMs;

      const hasRestarted = this.#restarts.announced > this.#restarts.checked;
      const isMissing = info.isLive
        ? playlist.isSilent || isSourceAway || hasRestarted
        : stalledMs > 0 || media.seeking;
      void this.#check(isMissing ? urgentStatusMs : routineStatusMs);
    }, watchMs);
  }

  async #check(ageMs: number): Promise<void> {
    const { info, playlist } = this.#stream!;
    const hasAsked = await this.watch.refresh(ageMs);
    if (!hasAsked || !info.isLive || this.watch.status?.phase !== 'live') return;

    this.#restarts.checked = this.#restarts.announced;
    const next = await this.watch.fetchInfo();
    if (!next?.isLive || this.info !== info) return;

    // A busy peer offers fewer renditions to newcomers, and still serves the others.
    const hasLost = next.renditions.length < info.renditions.length && playlist.isSilent;
    const hasNew = next.renditions.some(({ height, codecs }, i) => {
      return height !== info.renditions[i]?.height || codecs !== info.renditions[i]?.codecs;
    });
    this.#isOutdated = hasLost || hasNew || next.publicKey !== info.publicKey;
  }

  /** Changes the speed of a live video slightly, unless the user has chosen one. */
  #keepLatency(hls: Hls, media: HTMLMediaElement): void {
    let rate = 1;
    let settledMs: number | undefined;
    media.addEventListener('timeupdate', () => {
      if (this.#hls !== hls || !this.info?.isLive || (media.playbackRate !== rate && media.playbackRate !== 1)) return;

      // Without new segments the latency grows, and a skip would lose the last seconds.
      if (this.#stream!.playlist.isSilent) return;

      const { targetMs } = this.#stream!.viewer.latency;
      hls.config.liveSyncDuration = targetMs / 1_000;

      const excessMs = hls.latency * 1_000 - targetMs;
      settledMs ??= performance.now() + settleMs;
      if (performance.now() > settledMs) {
        settledMs = Number.POSITIVE_INFINITY;
        // A slow start would take a minute to make up for.
        if (excessMs > startExcessMsMax) media.currentTime += excessMs / 1_000;
      }

      rate = playbackRateFor(hls.latency * 1_000, targetMs);
      if (media.playbackRate !== rate) media.playbackRate = rate;
    });
  }

  /** A paused live player would go on downloading for ever. */
  #followPauses(hls: Hls, media: HTMLMediaElement): void {
    let isStopped = false;
    const stop = (): void => {
      if (this.#hls !== hls || !media.paused || !this.info?.isLive) return;
      isStopped = true;
      hls.stopLoad();
      this.#stream?.viewer.select(undefined);
    };
    media.addEventListener('pause', () => {
      clearTimeout(this.#pauseTimer);
      this.#pauseTimer = setTimeout(stop, pausedMsMax);
    });
    media.addEventListener('play', () => {
      if (isStopped && this.#hls === hls) hls.startLoad(-1);
      isStopped = false;
    });
  }

  readonly #loadPlaylist: Load<PlaylistLoaderContext> = ({ url }, done) => {
    const viewer = this.#stream?.viewer;
    const path = this.#pathOf(url);
    if (viewer === undefined || path === streamPaths.master) void this.#open().then(done);
    else if (this.#isOutdated) done(undefined);
    else if (this.info!.isLive) return this.#stream!.playlist.load(Number.parseInt(path, 10), done);
    else viewer.fetch(path, (body) => done(body && { data: textOfBytes(body) }));
    return () => undefined;
  };

  #pathOf(url: string): string {
    return url.slice(this.#url.href.length).replace(/\?.*/, '');
  }

  async #open(): Promise<Loaded> {
    const hls = this.#hls;
    this.#isOutdated = false;
    const info = await this.watch.fetchInfo();
    if (info === undefined || hls === undefined || this.#hls !== hls) return undefined;

    const { type, saveData } = (navigator as { connection?: { type?: string; saveData?: boolean } }).connection ?? {};
    const viewer: Viewer = new Viewer(new WebHost(this.#platform, this.watch.url, info), {
      info,
      mayUpload: type !== 'cellular' && saveData !== true,
      onAnnouncement: ({ discontinuity }) => {
        this.#restarts.announced = Math.max(this.#restarts.announced, discontinuity);
        if (info.isLive) playlist.onAnnouncement();
      },
    });
    const playlist = new LivePlaylist(viewer, this.watch, this.#playedMs);
    viewer.counters.stalledMs = this.#stream?.viewer.counters.stalledMs ?? 0;

    this.#stream?.viewer.select(undefined);
    this.#stream = { info, viewer, playlist };
    this.#restarts = { announced: 0, checked: 0 };
    hls.config.liveSyncDuration = info.latencyMs / 1_000;
    viewer.setSharing(this.#isSharing);
    return { data: masterPlaylist(info.renditions) };
  }

  readonly #loadFragment: Load<FragmentLoaderContext> = ({ frag, url }, done, onProgress) => {
    const { viewer } = this.#stream!;
    if (frag.sn === 'initSegment') {
      viewer.fetch(this.#pathOf(url), (body) => done(body && { data: bufferOf([body]) }));
      return () => undefined;
    }
    const dueMs = (): number => {
      const media = this.#hls?.media;
      const aheadSeconds = media?.readyState ? (frag.start - media.currentTime) / (media.playbackRate || 1) : 0;
      return performance.now() + aheadSeconds * 1_000;
    };

    const wanted = { rendition: Number.parseInt(this.#pathOf(frag.baseurl), 10), sequence: frag.sn };
    const timer = setInterval(() => {
      const transfer = viewer.transferOf(wanted);
      if (transfer !== undefined) onProgress(transfer);
    }, progressMs);

    const onSegment = (segment: Segment | undefined): void => {
      clearInterval(timer);
      done(segment && { data: bufferOf(segment.pieces as Bytes[]), transferMs: viewer.transferOf(wanted)?.ms });
    };
    const cancel = viewer.request({ ...wanted, dueMs, done: onSegment });

    return () => {
      clearInterval(timer);
      cancel();
    };
  };
}

function bufferOf(parts: readonly Bytes[]): ArrayBuffer {
  return concatBytes(parts).buffer as ArrayBuffer;
}
