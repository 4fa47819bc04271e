import { type Bytes, failure, type Result, success } from '../../foundation/base/index.ts';
import type { Timeout } from '../../foundation/world/index.ts';
import { type StreamInfo, streamPaths } from '../stream/index.ts';
import {
  type Channel,
  type ChannelListener,
  type Connection,
  type HttpRequest,
  type HubMessage,
  hubMessage,
  type LinkMessage,
  type NatClass,
  type ViewerHost,
  type ViewerMessage,
  viewerMessage,
} from '../swarm/index.ts';
import { BinaryChannel } from './binaryChannel.ts';
import { DataConnection } from './dataConnection.ts';
import { httpGet } from './httpGet.ts';
import { bodyMs, socketOpenMs } from './limits.ts';
import { probeNat } from './natProbe.ts';
import { nobleCryptography } from './nobleCryptography.ts';

/** The parts that Node does not have built in. */
export interface WebPlatform extends Pick<ViewerHost, 'onDebug'> {
  createSocket(url: string): WebSocket;
  createPeer(configuration: RTCConfiguration): RTCPeerConnection;
}

/** Returns the URL of a stream's resources for the URL of its page or its master playlist. */
export function streamUrlOf(url: URL): URL {
  const path = url.pathname.replace(/\/(master\.m3u8)?$/, '');
  return new URL(`${path}/`, url);
}

/** `status` is 0 if there was no usable response. */
export interface InfoError {
  readonly status: number;
  readonly message: string;
}

export async function fetchInfo(streamUrl: URL): Promise<Result<StreamInfo, InfoError>> {
  try {
    const response = await fetch(new URL(streamPaths.info, streamUrl), { signal: AbortSignal.timeout(bodyMs) });
    if (!response.ok)
      return failure({ status: response.status, message: (await response.text()).trim().slice(0, 200) });
    const info = (await response.json()) as StreamInfo;
    if (Array.isArray(info.renditions) && typeof info.publicKey === 'string') return success(info);
    return failure({ status: 0, message: `${streamUrl} is not a stream.` });
  } catch {
    return failure({ status: 0, message: `Cannot get the stream from ${streamUrl.host}.` });
  }
}

/** Runs a viewer on real HTTP, WebSockets and WebRTC. */
export class WebHost implements ViewerHost {
  readonly cryptography = nobleCryptography;
  readonly onDebug: ViewerHost['onDebug'];
  readonly #platform: WebPlatform;
  readonly #urls: readonly string[];
  readonly #stunUrls: readonly string[];
  #nat: NatClass | undefined;

  constructor(platform: WebPlatform, streamUrl: URL, { mirrors, stunUrls }: StreamInfo) {
    this.onDebug = platform.onDebug;
    this.#platform = platform;
    this.#urls = [streamUrl.href, ...mirrors];
    this.#stunUrls = stunUrls;
  }

  /** The first use starts the probe, so a viewer that does not share sends no STUN request. */
  get nat(): NatClass {
    if (this.#nat === undefined && this.#stunUrls.length >= 2) void this.#probe();
    this.#nat ??= 'unknown';
    return this.#nat;
  }

  nowMs(): number {
    return performance.now();
  }

  after(delayMs: number, run: () => void): Timeout {
    const timer = setTimeout(run, delayMs);
    return { cancel: () => clearTimeout(timer) };
  }

  fraction(): number {
    return crypto.getRandomValues(new Uint32Array(1))[0]! / 2 ** 32;
  }

  fetch(request: HttpRequest, done: (body: Bytes | undefined) => void): () => void {
    return httpGet(`${this.#urls[request.mirror]}${request.path}`, request, done);
  }

  openSocket(mirror: number, listener: ChannelListener<HubMessage>): Channel<ViewerMessage> {
    const channel = new BinaryChannel([viewerMessage, hubMessage], listener);
    try {
      const socket = this.#platform.createSocket(`${this.#urls[mirror]!.replace(/^http/, 'ws')}${streamPaths.socket}`);
      channel.attach(socket);
      setTimeout(() => socket.readyState === socket.CONNECTING && channel.fail(), socketOpenMs);
    } catch {
      // An HTTPS page may not open a socket without TLS.
      channel.fail();
    }
    return channel;
  }

  createConnection(isBetweenSites: boolean, listener: ChannelListener<LinkMessage>): Connection {
    return new DataConnection(() => this.#createPeer(), listener, isBetweenSites);
  }

  #createPeer(): RTCPeerConnection {
    return this.#platform.createPeer({ iceServers: this.#stunUrls.map((urls) => ({ urls })) });
  }

  async #probe(): Promise<void> {
    try {
      this.#nat = await probeNat(this.#createPeer());
    } catch {
      this.#nat = 'blocked';
    }
  }
}
