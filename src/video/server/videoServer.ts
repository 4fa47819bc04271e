import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import type { PlacedStream } from '../../apps/hosting/index.ts';
import { hasToken, peerPathPrefix, remove, removedName } from '../../apps/runner/index.ts';
import { type Converted, convertFile } from './encoding/conversion.ts';
import { Ffmpeg } from './encoding/ffmpeg.ts';
import { acceptBacklog } from './limits.ts';
import { freeBytesIn, prepareFolders, removeLeftovers, videoFolders } from './media/folders.ts';
import { SegmentCache } from './media/segmentCache.ts';
import type { Conversion, VideoOrder, VideoReport, VideoSettings } from './messages.ts';
import { PeerSockets } from './peers/peerSockets.ts';
import { serveExport } from './recording/exportRequests.ts';
import { ServedStream, type StreamServices } from './servedStream.ts';
import { refuseSocket } from './sockets.ts';
import { EgressBudget } from './viewers/egress.ts';
import { StunServer } from './viewers/stunServer.ts';
import { ViewerRequests } from './viewers/viewerRequests.ts';
import { ViewerSockets } from './viewers/viewerSockets.ts';

/** Serves all streams of one peer. Its port is on loopback, and accepts only requests of the runner. */
export class VideoServer {
  readonly #settings: VideoSettings;
  readonly #token: string;
  readonly #services: StreamServices;
  readonly #http = createServer({ noDelay: true, maxHeaderSize: 256 * 1024 });
  readonly #stun = new StunServer();
  readonly #viewerSockets: ViewerSockets;
  /** By id. */
  readonly #streams = new Map<string, ServedStream>();
  readonly #conversions = new Map<string, AbortController>();
  #address = '';

  constructor(settings: VideoSettings, token: string) {
    this.#settings = settings;
    this.#token = token;
    prepareFolders(settings.apps);
    removeLeftovers(settings.apps);
    this.#services = {
      peer: settings.peer,
      bootId: randomBytes(8).toString('hex'),
      media: videoFolders(settings.apps).media,
      ffmpeg: new Ffmpeg(settings),
      cache: new SegmentCache(),
      peers: new PeerSockets(settings.peer, token),
      budget: new EgressBudget(settings.budgetBytesPerSecond),
    };

    const find = (name: string): ServedStream | undefined =>
      [...this.#streams.values()].find((one) => one.name === name && !one.isStopped);
    const requests = new ViewerRequests(find);
    this.#viewerSockets = new ViewerSockets(find);

    this.#http.on('request', (request, response) => {
      if (!hasToken(request, token)) response.writeHead(403).end();
      else if (request.url?.startsWith(peerPathPrefix)) this.#export(request.url, response);
      else requests.serve(request, response);
    });

    this.#http.on('upgrade', (request, socket, head) => this.#onUpgrade(request, socket, head));
  }

  async listen(): Promise<void> {
    await once(this.#http.listen(0, '127.0.0.1', acceptBacklog), 'listening');
    this.#address = `127.0.0.1:${(this.#http.address() as AddressInfo).port}`;
  }

  get report(): VideoReport {
    const { bootId, ffmpeg, media } = this.#services;
    return {
      bootId,
      address: this.#address,
      hasStun: this.#stun.isListening,
      ffmpegProblem: ffmpeg.problem,
      freeBytes: freeBytesIn(media),
      budgetBytesPerSecond: this.#settings.budgetBytesPerSecond,
      streams: Object.fromEntries([...this.#streams].map(([id, stream]) => [id, stream.state])),
    };
  }

  follow(order: VideoOrder): void {
    const { peers, media } = this.#services;
    peers.follow(order, this.#address);
    this.#stun.follow(order.ingress);
    for (const [id, served] of this.#streams) {
      if (order.streams.some(({ stream }) => stream.id === id)) continue;
      served.close();
      this.#streams.delete(id);
    }

    for (const placed of order.streams) {
      const served = this.#servedFor(placed);
      this.#streams.set(placed.stream.id, served);
      served.follow(placed, order.peers);
    }

    for (const name of readdirSync(media))
      if (!order.kept.includes(name) && !name.startsWith(removedName)) void remove(join(media, name));
  }

  async convert(conversion: Conversion): Promise<Converted> {
    const { ffmpeg, media } = this.#services;
    const controller = new AbortController();
    this.#conversions.set(conversion.id, controller);
    const result = await convertFile(ffmpeg, conversion, join(media, conversion.id), controller.signal);
    this.#conversions.delete(conversion.id);
    return result;
  }

  cancel(id: string): void {
    this.#conversions.get(id)?.abort();
  }

  #export(url: string, response: ServerResponse): void {
    const [id = '', resource = ''] = url.slice(peerPathPrefix.length).split('/');
    void serveExport(this.#streams.get(id)?.media, resource, response);
  }

  /** A finished recording replaces its live stream. */
  #servedFor(placed: PlacedStream): ServedStream {
    const known = this.#streams.get(placed.stream.id);
    if (known?.isLive === (placed.stream.source.kind !== 'file')) return known;

    known?.close();
    return new ServedStream(placed, this.#services, known?.media);
  }

  /** The path is never normalised, so a path for viewers cannot become one for peers. */
  #onUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on('error', () => socket.destroy());
    if (!hasToken(request, this.#token)) return refuseSocket(socket, 403);

    const { url = '' } = request;
    if (!url.startsWith(peerPathPrefix)) return this.#viewerSockets.accept(request, socket, head);

    const [id = '', service = '', ...words] = url.slice(peerPathPrefix.length).split('/');
    const serve = this.#streams.get(id)?.peerService(service, words);
    if (serve === undefined) refuseSocket(socket, 404);
    else this.#services.peers.accept(request, socket, head, serve);
  }
}
