import { type Bytes, encode, type Random } from '../../foundation/base/index.ts';
import type { Timeout } from '../../foundation/world/index.ts';
import type { Universe } from '../../foundation/world/simulated/index.ts';
import type { SocketListener } from '../../video/coordinator/index.ts';
import { pieceBytes } from '../../video/stream/index.ts';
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
} from '../../video/swarm/index.ts';
import { cheapCryptography } from './cheapCryptography.ts';
import { Flow } from './flow.ts';
import { deadPeerMs, httpHeaderBytes, overheadBytes, silentViewerMs, socketRoundTrips } from './limits.ts';
import { localLine, type Site } from './lines.ts';
import { type Endpoint, SimulatedConnection, type Switchboard } from './simulatedConnection.ts';
import type { SimulatedPeer, SimulatedPeers } from './simulatedPeers.ts';

interface Flows {
  readonly up: Flow;
  readonly down: Flow;
}

/** The network of a simulated viewer. */
export class SimulatedViewer implements ViewerHost, Endpoint {
  readonly cryptography = cheapCryptography;
  readonly site: Site;
  readonly localLine = localLine();
  readonly connections = new Set<SimulatedConnection>();
  /** The address that the peers see. */
  network: string;
  /** Decides which packets of HTTP are lost, so that two runs can be compared. Default: the universe does. */
  httpLosses: Random | undefined;
  isAlive = true;
  side = 0;
  remoteBytes = 0;
  tamper = (message: LinkMessage): LinkMessage | undefined => message;
  readonly #universe: Universe;
  readonly #random: Random;
  readonly #peers: SimulatedPeers;
  readonly #switchboard: Switchboard;
  /** The peer of the URL that this viewer was given. */
  readonly #firstPeer: number;
  /** How much later than the network allows its sockets open. */
  socketDelayMs = 0;
  readonly #sockets = new Set<() => void>();
  readonly #httpFlows = new Map<SimulatedPeer, Flows>();

  constructor(universe: Universe, peers: SimulatedPeers, switchboard: Switchboard, site: Site) {
    this.site = site;
    this.network = site.address;
    this.#universe = universe;
    this.#random = universe.random.fork();
    this.#peers = peers;
    this.#switchboard = switchboard;
    this.#firstPeer = peers.peers.indexOf(this.#random.pick(peers.peers.filter(({ isAlive }) => isAlive)));
  }

  get nat(): NatClass {
    const { access } = this.site;
    if (typeof access === 'string') return access;
    return access.mapping === 'endpoint' ? 'stable' : 'varying';
  }

  nowMs(): number {
    return this.#universe.nowMs;
  }

  after(delayMs: number, run: () => void): Timeout {
    const event = this.#universe.after(delayMs, () => this.isAlive && run());
    return {
      cancel: () => {
        event.run = undefined;
      },
    };
  }

  fraction(): number {
    return this.#random.fraction();
  }

  /** Ends the viewer. A crash closes nothing, so the others notice it only by silence. */
  stop(isCrash: boolean): void {
    if (!isCrash) for (const connection of this.connections) connection.close();
    for (const close of this.#sockets) this.#universe.after(isCrash ? silentViewerMs : 0, close);
    this.isAlive = false;
  }

  /** All requests to a peer share one connection, as with HTTP/2. A response that has begun is sent to its end. */
  fetch(request: HttpRequest, done: (body: Bytes | undefined) => void): () => void {
    const peer = this.#peerAt(request.mirror);
    const flows = this.#httpFlows.get(peer) ?? this.#flowsWith(peer, this.httpLosses);
    this.#httpFlows.set(peer, flows);
    let isCancelled = false;

    const onReceived = (body: Bytes | undefined, length: number): void => {
      if (isCancelled) return;

      if (body !== undefined && length < body.length) request.onProgress?.(body.subarray(0, length));
      else done(body);
    };

    flows.up.send(httpHeaderBytes, () => {
      if (peer.isAlive) this.#respond(flows.down, request, onReceived);
      else this.after(deadPeerMs * this.fraction(), () => onReceived(undefined, 0));
    });

    return () => {
      isCancelled = true;
    };
  }

  openSocket(mirror: number, listener: ChannelListener<HubMessage>): Channel<ViewerMessage> {
    const peer = this.#peerAt(mirror);
    const { up, down } = this.#flowsWith(peer);
    let isOpen = true;
    const send = (message: HubMessage): void => {
      const videoBytes = message.kind === 'piece' ? message.bytes.length : 0;
      const bytes = videoBytes || encode(hubMessage, message).length;
      this.#download(down, bytes + overheadBytes / 2, videoBytes, () => isOpen && listener.onMessage(message));
    };

    const closeAtPeer = (): void => {
      if (!this.#sockets.delete(closeAtPeer)) return;
      peer.sockets.delete(closeAtPeer);
      hub?.onClose();
      this.#download(down, overheadBytes, 0, () => isOpen && listener.onClose());
    };

    let hub: SocketListener | undefined;
    for (const sockets of [this.#sockets, peer.sockets]) sockets.add(closeAtPeer);

    const openMs = this.socketDelayMs + socketRoundTrips * this.site.line.roundTripMs(peer.line);
    this.after(openMs, () => {
      if (!peer.isAlive || !isOpen) return closeAtPeer();
      hub = peer.hub.accept(this.network, { send, close: closeAtPeer, queuedBytes: 0 });
      listener.onOpen();
    });

    const upload = (arrive: () => void): void => up.send(overheadBytes, arrive);
    return {
      send: (message) => upload(() => hub?.onMessage(message)),
      close: () => {
        isOpen = false;
        upload(closeAtPeer);
      },
      queuedBytes: 0,
    };
  }

  createConnection(usesStun: boolean, listener: ChannelListener<LinkMessage>): Connection {
    return new SimulatedConnection(this.#switchboard, this, usesStun, listener);
  }

  #peerAt(mirror: number): SimulatedPeer {
    const { peers } = this.#peers;
    return peers[(this.#firstPeer + mirror) % peers.length]!;
  }

  #flowsWith({ line }: SimulatedPeer, losses?: Random): Flows {
    return {
      up: new Flow(this.#universe, this.site.line, line, losses?.fork()),
      down: new Flow(this.#universe, line, this.site.line, losses?.fork()),
    };
  }

  #respond(flow: Flow, request: HttpRequest, onReceived: (body: Bytes | undefined, length: number) => void): void {
    const body = this.#peers.serve(request);
    const length = body?.length ?? 0;

    for (let at = 0; at < length || at === 0; at += pieceBytes) {
      const bytes = Math.min(pieceBytes, length - at);
      const headerBytes = at === 0 ? httpHeaderBytes : 0;
      this.#download(flow, headerBytes + bytes, request.range ? bytes : 0, () => onReceived(body, at + bytes));
    }
  }

  #download(flow: Flow, bytes: number, videoBytes: number, arrive: () => void): void {
    const { sent } = this.#peers;
    sent.bytes += bytes;
    sent.controlBytes += bytes - videoBytes;
    flow.send(bytes, () => this.isAlive && arrive());
  }
}
