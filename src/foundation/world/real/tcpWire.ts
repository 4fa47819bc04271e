import { createServer, type Server, type Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { type Bytes, failure, type Result, splitAddress, success } from '../../base/index.ts';
import type { Ref } from '../../component/index.ts';
import { keyDemand, preambleStart } from '../../network/protocol/index.ts';
import {
  dialSecured,
  type PeerCredential,
  type PeerKey,
  refusePeer,
  SecureAcceptor,
  SortedConnections,
  targetsOf,
  welcomePeer,
} from '../../security/index.ts';
import {
  type Address,
  addressOfSender,
  type FrameStart,
  type FrameWriter,
  type Log,
  type Wire,
  type WireReport,
} from '../index.ts';
import { listenOn } from './address.ts';
import type { FileBudget } from './fileBudget.ts';
import { FrameSplitter } from './frameSplitter.ts';
import {
  busyReportMs,
  firstFrameMsMax,
  handledBytesPerMs,
  idleCheckMs,
  inboundBytesMax,
  inboundLinksMax,
  keyDemandMsMax,
  objectionEveryMs,
  objectionsMax,
} from './limits.ts';
import { OutboundLink } from './outboundLink.ts';
import { protocolOf, redisProbe, wrongPortReply } from './protocol.ts';
import { ReadBackpressure } from './readBackpressure.ts';

/** How the peers of a system with TLS know each other. */
export interface WireSecurity {
  readonly credential: PeerCredential;
  /** Receives the encrypted connection of a client that does not claim to be a peer. */
  readonly newcomer: (socket: TLSSocket) => void;
}

interface WireOptions {
  readonly advertise?: Address | undefined;
  readonly budget?: FileBudget | undefined;
  readonly peerKey?: PeerKey | undefined;
}

/**
 * Sends frames over TCP. Each peer dials the other one to send, so a connection carries frames in one direction. If one
 * of them cannot be dialled, the connection that it made itself carries frames in both.
 */
export class TcpWire implements Wire {
  readonly address: Address;
  readonly #server: Server;
  readonly #log: Log;
  /** Missing in a system without TLS. */
  readonly #security: WireSecurity | undefined;
  /** Missing in a system with TLS. */
  readonly #peerKey: PeerKey | undefined;
  readonly #connections = new SortedConnections();
  /** The reasons reported for closing connections, and when each was reported. */
  readonly #objections = new Map<string, number>();
  readonly #acceptor: SecureAcceptor | undefined;
  readonly #outbound = new Map<Address, OutboundLink>();
  /** Connections that are read, by number. */
  readonly #inbound = new Map<number, { readonly socket: Socket; readonly readBackpressure: ReadBackpressure }>();
  /** The last connection that each peer made itself. */
  readonly #waysBack = new Map<Address, Socket>();
  /** Addresses that were dialled and speak another protocol. */
  readonly #foreign = new Set<Address>();
  readonly #idleCheck = setInterval(() => {
    for (const link of this.#outbound.values()) link.closeIfIdle(idleCheckMs);
  }, idleCheckMs).unref();
  #reports: Ref<WireReport> | undefined;
  #lastLink = 0;
  /** Takes the connections that are not for the store. Their first bytes are unread. */
  onPreamble: (socket: Socket) => void = (socket) => socket.destroy();
  /** Called each time that the connection to a peer breaks or cannot be made. */
  onDown: (address: Address) => void = () => undefined;

  private constructor(
    server: Server,
    address: Address,
    log: Log,
    security: WireSecurity | undefined,
    peerKey: PeerKey | undefined,
  ) {
    this.#server = server;
    this.address = address;
    this.#log = log;
    this.#security = security;
    this.#peerKey = peerKey;
    this.#acceptor = security && this.#secured(security);
    server.on('connection', (socket) => this.meet(socket));
    server.on('error', (error) => log.note('error', 'network', () => error.message));
  }

  /** Listens for peers. With `security` they talk by TLS. A failure says what happened and what to do. */
  static async open(
    address: Address,
    log: Log,
    security?: WireSecurity,
    { advertise, budget, peerKey }: WireOptions = {},
  ): Promise<Result<TcpWire, string>> {
    const server = createServer({ noDelay: true, keepAlive: true, keepAliveInitialDelay: 5000 });
    server.maxConnections = Math.min(inboundLinksMax, budget?.peers ?? inboundLinksMax);
    const bound = await listenOn(server, address);
    if (!bound.ok) return failure(bound.error);
    const { port } = splitAddress(bound.value);
    return success(new TcpWire(server, advertise?.replace(/:0$/, `:${port}`) ?? bound.value, log, security, peerKey));
  }

  /** Number of frames that were dropped because too many waited. */
  get dropped(): number {
    let sum = 0;
    for (const { dropped } of this.#outbound.values()) sum += dropped;
    return sum;
  }

  listen(reports: Ref<WireReport>): void {
    this.#reports = reports;
  }

  transmit(to: Address, start: FrameStart, messages: FrameWriter): void {
    const link = this.#outbound.get(to) ?? this.#linkTo(to);
    link.transmit(messages.takePieces(start));
  }

  /** Sends the frames for a peer over a stream through a third peer, until that stream closes. */
  sendOver(to: Address, stream: Socket): void {
    const link = this.#outbound.get(to) ?? this.#linkTo(to);
    link.takeDetour(stream);
  }

  /** Replaces the connection to a peer, because it is known to be dead. */
  reconnect(to: Address): void {
    this.#outbound.get(to)?.reconnect();
  }

  /** Whether frames were sent to a peer lately. */
  isInUse(to: Address): boolean {
    return this.#outbound.get(to)?.isInUse ?? false;
  }

  /** A peer has signalled that it is busy, so its silence is no fault of the connection. */
  onBusySignal(address: Address): void {
    this.#outbound.get(address)?.excuseSilence();
    this.#report({ kind: 'busy', address, lateMs: 0 });
  }

  /** Reads the other end of a stream through a third peer. */
  readFrom(stream: Socket): void {
    let from: Address | undefined;
    this.#read(stream, (frame) => (from ??= addressOfSender(frame)));
  }

  #linkTo(to: Address): OutboundLink {
    const link = new OutboundLink(to, {
      authenticate: (socket, done) => this.#authenticate(to, socket, done),
      report: (report) => this.#report(report),
      opened: (socket) =>
        this.#read(
          socket,
          () => {
            link.heard(false);
            return to;
          },
          to,
        ),
      wayBack: (address) => this.#waysBack.get(address),
      cutOff: (address) => cut(this.#waysBack.get(address)),
    });
    this.#outbound.set(to, link);
    return link;
  }

  #authenticate(to: Address, socket: Socket, done: (stream: Socket) => void): void {
    const credential = this.#security?.credential;
    const object = (reason: string): void => this.#object(`to ${to}`, reason);
    if (credential !== undefined) return dialSecured(socket, credential, done, object);
    if (this.#peerKey?.value === undefined) return done(socket);

    // The link learns of a failure from the socket.
    this.#peerKey.prove(socket, targetsOf(to, socket), object).then(
      () => done(socket),
      () => undefined,
    );
  }

  /** Closes all open connections. The links dial again. */
  disconnect(): void {
    for (const { socket } of this.#inbound.values()) socket.destroy();
  }

  taken(link: number, bytes: number): void {
    this.#inbound.get(link)?.readBackpressure.processed(bytes);
  }

  reject(link: number, reason: string): void {
    const socket = this.#inbound.get(link)?.socket;
    if (socket !== undefined) this.#refuse(socket, reason);
  }

  async close(): Promise<void> {
    clearInterval(this.#idleCheck);
    for (const link of this.#outbound.values()) link.close();
    this.disconnect();
    this.#connections.close();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }

  /** Serves an accepted connection: a new one, or one that has just proved the peer key. */
  meet(socket: Socket): void {
    const acceptor = this.#acceptor;
    const onSorted = (isTls: boolean, start: Buffer): void => {
      if (start.toString('latin1', 0, preambleStart.length) === preambleStart) this.onPreamble(socket);
      else if (this.#peerKey?.admits(socket) === false) this.#refusePlain(socket);
      else if (acceptor === undefined) this.#accept(socket);
      else if (isTls) acceptor.accept(socket);
      else this.#refusePlain(socket);
    };

    socket.on('error', () => undefined);
    this.#connections.sort(socket, onSorted, acceptor === undefined ? firstFrameMsMax : undefined);
  }

  #secured({ credential, newcomer }: WireSecurity): SecureAcceptor {
    const accept = (socket: TLSSocket): void => {
      socket.on('error', () => undefined);
      if (socket.getPeerCertificate()?.raw === undefined) return newcomer(socket);

      const objection = credential.objection(socket);
      if (objection !== undefined) {
        this.#object(`from ${socket.remoteAddress}`, objection);
        return refusePeer(socket, objection);
      }

      this.#accept(socket);
      welcomePeer(socket);
    };
    const fail = (reason: string): void =>
      this.#log.note('debug', 'network', () => `a connection did not become secure: ${reason}`);
    return new SecureAcceptor(credential, true, accept, fail);
  }

  #refusePlain(socket: Socket): void {
    const bytes = socket.read() as Buffer;
    // A peer with TLS that gets no answer probes its contacts in plain text.
    if (bytes.toString('latin1') === redisProbe) {
      socket.destroy();
      return;
    }

    const protocol = protocolOf(bytes);
    if (protocol !== undefined) {
      socket.end(wrongPortReply(protocol), () => socket.destroy());
      return;
    }

    if (this.#security === undefined) return this.#demandKey(socket);
    this.#refuse(socket, 'it does not use TLS, and this system does. Peers join it with the line of selfman invite');
  }

  /** Further frames are discarded, because closing with unread bytes would reset the connection before the reply. */
  #demandKey(socket: Socket): void {
    const text = `${socket.remoteAddress} has no peer key yet. If it runs a version before 0.5.0, upgrade it`;
    this.#log.note('info', 'network', () => text);

    setTimeout(() => socket.destroy(), keyDemandMsMax).unref();
    socket.resume().end(keyDemand);
  }

  #refuse(socket: Socket, reason: string): void {
    this.#object(`from ${socket.remoteAddress}`, reason);
    socket.destroy();
  }

  /** Says why a connection was closed. Peers try again and again, so the same is said once in a while. */
  #object(which: string, reason: string): void {
    const text = `closed the connection ${which}: ${reason}`;
    const now = performance.now();
    if (now - (this.#objections.get(text) ?? Number.NEGATIVE_INFINITY) < objectionEveryMs) return;
    if (this.#objections.size >= objectionsMax) this.#objections.clear();
    this.#objections.set(text, now);
    this.#log.note('warn', 'network', () => text);
  }

  #accept(socket: Socket): void {
    let from: Address | undefined;
    const silence = setTimeout(() => socket.bytesRead === 0 && socket.destroy(), firstFrameMsMax).unref();
    this.#read(socket, (frame) => {
      if (from === undefined) {
        from = addressOfSender(frame);
        if (from !== undefined) this.#waysBack.set(from, socket);
      }
      if (from !== undefined) this.#outbound.get(from)?.heard(true);
      return from;
    });

    socket.on('error', (error) =>
      this.#log.note('debug', 'network', () => `a peer's connection broke: ${error.message}`),
    );
    socket.on('close', () => {
      clearTimeout(silence);
      if (from !== undefined && this.#waysBack.get(from) === socket) this.#waysBack.delete(from);
    });
  }

  /**
   * Handles bytes that are not frames: most often another port of a peer was dialled. This is logged once for each
   * address, because it is dialled again and again.
   */
  #refuseForeign(link: number, bytes: Bytes, dialled: Address | undefined): void {
    if (dialled !== undefined && Buffer.from(bytes).toString('latin1') === keyDemand) {
      this.#inbound.get(link)?.socket.destroy();
      return this.#peerKey?.onDemand(dialled);
    }

    const protocol = protocolOf(bytes);
    if (protocol === undefined) return this.reject(link, 'its frame is too long');
    if (dialled === undefined) {
      if (Buffer.from(bytes).toString('latin1') === redisProbe) {
        this.#inbound.get(link)?.socket.destroy();
        return;
      }
      this.#inbound.get(link)?.socket.write(wrongPortReply(protocol));
      const option = protocol === 'HTTP' ? '--http' : '--redis';
      return this.reject(
        link,
        `it speaks ${protocol}, but ${this.address} is for peers. Clients use the ${option} address of this peer`,
      );
    }

    this.#inbound.get(link)?.socket.destroy();
    if (this.#foreign.has(dialled)) return;

    this.#foreign.add(dialled);
    const advice = 'Use the --listen address of that peer for --join';
    this.#log.note('warn', 'network', () => `${dialled} speaks ${protocol} and is not an address for peers. ${advice}`);
  }

  /** Reports the frames of a stream. `identify` gets each frame first and returns the address of its sender. */
  #read(socket: Socket, identify: (frame: Bytes) => Address | undefined, dialled?: Address): void {
    const link = ++this.#lastLink;
    const readBackpressure = new ReadBackpressure(socket, inboundBytesMax);
    this.#inbound.set(link, { socket, readBackpressure });

    const splitter = new FrameSplitter();
    let from: Address | undefined;
    let reportedMs = Number.NEGATIVE_INFINITY;
    socket.on('data', (chunk: Buffer) => {
      const frames = splitter.push(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length));
      if (frames === undefined) {
        this.#refuseForeign(link, chunk, dialled);
        return;
      }

      for (const bytes of frames) {
        from = identify(bytes);
        readBackpressure.received(bytes.length);
        this.#report({ kind: 'frame', link, sender: undefined, bytes, at: 0, end: bytes.length });
      }

      if (from === undefined || performance.now() - reportedMs < busyReportMs) return;
      if (splitter.largeBytes === 0 && !this.#outbound.get(from)?.isLate) return;

      reportedMs = performance.now();
      this.#report({ kind: 'busy', address: from, lateMs: splitter.largeBytes / handledBytesPerMs });
    });

    socket.on('close', () => this.#inbound.delete(link));
    // The handshake has paused it.
    socket.resume();
  }

  #report(report: WireReport): void {
    if (report.kind === 'down') this.onDown(report.address);
    this.#reports?.tell(report);
  }
}

/** Closes a connection at once. What waits in the platform is dropped; an encrypted connection cannot do that. */
function cut(socket: Socket | undefined): void {
  if (socket instanceof TLSSocket) socket.destroy();
  else socket?.resetAndDestroy();
}
