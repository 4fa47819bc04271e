import { randomBytes, randomInt } from 'node:crypto';
import type { WebSocket } from 'ws';
import type { Stream } from '../../../apps/hosting/index.ts';
import { encode, Random } from '../../../foundation/base/index.ts';
import type { AudienceSummary, SiteReport } from '../../../management/httpApi/index.ts';
import { Coordinator, Hub, hubEvent, hubOrder, roundMs } from '../../coordinator/index.ts';
import { bytesOfHex, type StreamInfo } from '../../stream/index.ts';
import { nodeCryptography } from '../nodeCryptography.ts';
import { onMessages } from '../sockets.ts';
import { PeerLink } from './peerLink.ts';
import { type PeerSockets, sendToPeer } from './peerSockets.ts';

/** The coordinator while it runs on this peer, and the sockets of the hubs. */
interface Running {
  readonly coordinator: Coordinator;
  readonly sockets: Set<WebSocket>;
  readonly timer: NodeJS.Timeout;
}

/** The hub of a stream and its link to the coordinator. A local coordinator is reached by a socket too. */
export class Coordination {
  readonly hub: Hub;
  readonly #self: string;
  readonly #info: () => StreamInfo;
  readonly #link: PeerLink;
  #running: Running | undefined;
  #originSlots = 1;

  constructor({ id, secretKey }: Stream, peers: PeerSockets, info: () => StreamInfo) {
    this.#self = peers.self;
    this.#info = info;
    this.hub = new Hub({
      cryptography: nodeCryptography,
      secretKey: bytesOfHex(secretKey),
      info,
      nowMs: () => performance.now(),
      wallMs: Date.now,
      randomHex: (digits) => randomBytes(digits).toString('hex').slice(0, digits),
      toCoordinator: (event) => sendToPeer(this.#link.socket, encode(hubEvent, event)),
    });
    this.#link = new PeerLink((peer) => {
      const socket = peers.dial(peer, `${id}/coordinator`)?.once('open', () => this.hub.onCoordinator());
      if (socket !== undefined) onMessages(socket, hubOrder, (order) => this.hub.onOrder(order));
      return socket;
    });
  }

  /** Undefined unless this peer is the coordinator. */
  get audience(): AudienceSummary | undefined {
    return this.#running?.coordinator.audience;
  }

  /** Returns the sites with these names and the largest others; undefined unless this peer is the coordinator. */
  summarise(names: readonly string[]): readonly SiteReport[] | undefined {
    return this.#running?.coordinator.summarise(new Map(names.map((name) => [this.hub.siteOf(name), name])));
  }

  /** The handler for the socket of a hub; undefined unless this peer is the coordinator. */
  get service(): ((socket: WebSocket) => void) | undefined {
    const running = this.#running;
    return running && ((socket) => serveHub(running, socket));
  }

  /** `coordinator`: the name of its peer; empty if there is none. */
  follow(coordinator: string, originSlots: number): void {
    this.#originSlots = originSlots;
    if (coordinator === this.#self) this.#running ??= this.#start();
    else if (this.#running !== undefined) {
      clearInterval(this.#running.timer);
      for (const socket of this.#running.sockets) socket.terminate();
      this.#running = undefined;
    }
    this.#link.follow(coordinator);
  }

  #start(): Running {
    const coordinator = new Coordinator(this.#info(), new Random(randomInt(2 ** 32)));
    return { coordinator, sockets: new Set(), timer: setInterval(() => coordinator.round(this.#originSlots), roundMs) };
  }
}

function serveHub({ coordinator, sockets }: Running, socket: WebSocket): void {
  const listener = coordinator.connect((order) => sendToPeer(socket, encode(hubOrder, order)));
  sockets.add(socket);
  onMessages(socket, hubEvent, (event) => listener.onEvent(event));
  socket.once('close', () => {
    sockets.delete(socket);
    listener.onClose();
  });
}
