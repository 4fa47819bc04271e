import { reachBetween, type Universe } from '../../foundation/world/simulated/index.ts';
import type { ChannelListener, Connection, LinkMessage } from '../../video/swarm/index.ts';
import { Flow } from './flow.ts';
import { handshakeRoundTrips, overheadBytes } from './limits.ts';
import type { Line, Site } from './lines.ts';

/** One end of simulated connections. */
export interface Endpoint {
  readonly site: Site;
  readonly localLine: Line;
  readonly connections: Set<SimulatedConnection>;
  readonly isAlive: boolean;
  /** Viewers on different sides of a cut do not reach each other. */
  readonly side: number;
  /** The bytes of video that it has sent to other sites. */
  remoteBytes: number;
  /** Changes or drops what a hostile viewer sends. */
  tamper(message: LinkMessage): LinkMessage | undefined;
}

/** The open connections of a run. Their numbers serve as offers and answers. */
export class Switchboard {
  readonly universe: Universe;
  readonly connections = new Map<string, SimulatedConnection>();
  /** Number of connections that have opened between two sites. */
  remoteOpened = 0;
  #lastNumber = 0;

  constructor(universe: Universe) {
    this.universe = universe;
  }

  add(connection: SimulatedConnection): string {
    const number = String(++this.#lastNumber);
    this.connections.set(number, connection);
    return number;
  }
}

/** Whether WebRTC connects two sites. Browsers do not predict ports. */
export function canConnect(a: Site['access'], b: Site['access']): boolean {
  return a !== 'blocked' && b !== 'blocked' && ['direct', 'punched'].includes(reachBetween(a, b));
}

/** A data channel between two simulated viewers. It breaks silently when a message meets a cut. */
export class SimulatedConnection implements Connection {
  readonly queuedBytes = 0;
  readonly #switchboard: Switchboard;
  readonly #self: Endpoint;
  readonly #usesStun: boolean;
  readonly #listener: ChannelListener<LinkMessage>;
  readonly #number: string;
  #other: SimulatedConnection | undefined;
  #flow: Flow | undefined;
  #isClosed = false;

  constructor(switchboard: Switchboard, self: Endpoint, usesStun: boolean, listener: ChannelListener<LinkMessage>) {
    this.#switchboard = switchboard;
    this.#self = self;
    this.#usesStun = usesStun;
    this.#listener = listener;
    this.#number = switchboard.add(this);
    self.connections.add(this);
  }

  offer(done: (sdp: string) => void): void {
    const gatherMs = this.#usesStun ? this.#self.site.line.roundTripMs(this.#self.localLine) : 1;
    this.#switchboard.universe.after(gatherMs, () => this.#isUsable && done(this.#number));
  }

  answer(_: string, done: (sdp: string) => void): void {
    this.offer(done);
  }

  accept(answer: string): void {
    const other = this.#switchboard.connections.get(answer);
    if (other === undefined || this.#self.side !== other.#self.side) return;

    const here = this.#self.site;
    const there = other.#self.site;
    if (here !== there && !(this.#usesStun && canConnect(here.access, there.access))) return;

    if (here !== there) this.#switchboard.remoteOpened++;
    const handshakeMs = handshakeRoundTrips * this.#lineTo(other).roundTripMs(other.#lineTo(this));
    this.#switchboard.universe.after(handshakeMs, () => {
      if (!this.#isUsable || !other.#isUsable) return;
      this.#other = other;
      other.#other = this;
      for (const end of [this, other]) end.#listener.onOpen();
    });
  }

  send(original: LinkMessage): void {
    const message = this.#self.tamper(original);
    if (message === undefined) return;

    const spread = message.kind === 'group' && message.message.kind === 'spread' ? message.message : undefined;
    const payload = message.kind === 'piece' ? message.bytes : spread?.payload;
    if (this.#other !== undefined && this.#self.site !== this.#other.#self.site)
      this.#self.remoteBytes += payload?.length ?? 0;

    const bytes = message.kind === 'announce' ? message.announcement.length : (payload?.length ?? 0);
    this.#transmit(bytes, (listener) => listener.onMessage(message));
  }

  close(): void {
    if (this.#isClosed) return;
    this.#transmit(0, (listener) => listener.onClose());
    this.#isClosed = true;
    this.#switchboard.connections.delete(this.#number);
    this.#self.connections.delete(this);
  }

  get #isUsable(): boolean {
    return !this.#isClosed && this.#self.isAlive;
  }

  #lineTo(other: SimulatedConnection): Line {
    const { site, localLine } = this.#self;
    return site === other.#self.site ? localLine : site.line;
  }

  #transmit(bytes: number, deliver: (listener: ChannelListener<LinkMessage>) => void): void {
    const other = this.#other;
    if (other === undefined || !this.#isUsable) return;
    if (this.#self.side !== other.#self.side) {
      this.#other = other.#other = undefined;
      return;
    }

    this.#flow ??= new Flow(this.#switchboard.universe, this.#lineTo(other), other.#lineTo(this));
    this.#flow.send(bytes + overheadBytes, () => {
      if (other.#isUsable) deliver(other.#listener);
    });
  }
}
