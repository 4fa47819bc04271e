import { connect, type Socket } from 'node:net';
import { type Bytes, parseAddress, withoutOutboundSlab } from '../../base/index.ts';
import { type Address, outboundBytesMax, type WireReport } from '../index.ts';
import {
  connectTimeoutMs,
  gatherMsMax,
  handledBytesPerMs,
  largeFrameBytes,
  linkIdleMs,
  redialFirstMs,
  redialMaxMs,
  silentMs,
  turnsBeforeFlush,
  vainKnocksMax,
} from './limits.ts';
import { probeReachable } from './reachabilityProbe.ts';

/** The interface through which a link reaches its wire. */
export interface LinkSurroundings {
  readonly report: (report: WireReport) => void;
  /** Calls back with a new connection, or with its encrypted side. Closes it if either peer refuses the other. */
  readonly authenticate: (socket: Socket, done: (stream: Socket) => void) => void;
  /** The connection is open. The other peer may send on it too. */
  readonly opened: (socket: Socket) => void;
  /** The open connection that the peer at this address made itself, if there is one. */
  readonly wayBack: (address: Address) => Socket | undefined;
  /** The peer cannot be reached any more, so the connection that it made itself is dead too. */
  readonly cutOff: (address: Address) => void;
}

/**
 * The connection to one peer. It is opened when there is something to send, and again with back-off after it broke. It
 * is closed when it is idle. A peer that cannot be dialled because it is behind a NAT gets its frames on the connection that it made itself.
 */
export class OutboundLink {
  readonly #address: Address;
  readonly #surroundings: LinkSurroundings;
  /** Whether the last attempt to dial failed. */
  #isUnreachable = false;
  #socket: Socket | undefined;
  /** The open connection: the socket itself, or its encrypted side. */
  #stream: Socket | undefined;
  /** Whether that connection leads through a third peer. Its owner monitors it. */
  #isDetour = false;
  /** Frames that wait to be written, in pieces. */
  #waiting: Bytes[] = [];
  #waitingBytes = 0;
  #isFlushDue = false;
  /** The time limit of the last collection of frames. */
  #lastGatherEndMs = 0;
  #redialMs = redialFirstMs;
  #redial: NodeJS.Timeout | undefined;
  /** Since when frames are sent to the peer while nothing arrives from it. */
  #unansweredSinceMs: number | undefined;
  #isKnocking = false;
  /** Number of probes in a row that reached the peer although it sends nothing. */
  #vainKnocks = 0;
  #isClosed = false;
  /** The time without a frame to send, in whole periods of `closeIfIdle`. */
  #idleMs = 0;
  /** The peer last sent on a connection of its own, so it does not depend on this one. */
  #dialsBack: boolean;
  /** Number of frames that were dropped because too many bytes were waiting. */
  dropped = 0;

  constructor(address: Address, surroundings: LinkSurroundings) {
    this.#address = address;
    this.#surroundings = surroundings;
    this.#dialsBack = surroundings.wayBack(address) !== undefined;
  }

  /** Sends a frame, given as consecutive pieces. */
  transmit(frame: readonly Bytes[]): void {
    this.#idleMs = 0;
    const bytes = frame.reduce((sum, { length }) => sum + length, 0);
    const wayBack =
      this.#stream !== undefined || !this.#isUnreachable ? undefined : this.#surroundings.wayBack(this.#address);
    const queued = this.#waitingBytes + ((wayBack ?? this.#stream)?.writableLength ?? 0);

    if (queued + bytes > outboundBytesMax || this.#isClosed) {
      this.dropped++;
      return;
    }

    if (bytes >= largeFrameBytes) {
      this.#surroundings.report({ kind: 'busy', address: this.#address, lateMs: bytes / handledBytesPerMs });
    }

    const pieces = (wayBack ?? this.#stream)?.writableLength === 0 ? frame : frame.map(withoutOutboundSlab);
    if (wayBack === undefined) {
      this.#waiting.push(...pieces);
      this.#waitingBytes += bytes;
    } else for (const piece of pieces) wayBack.write(piece);

    if (this.#stream !== undefined) {
      this.#flushSoon();
      if (!this.#isDetour) this.#mindSilence();
    } else if (this.#socket === undefined && this.#redial === undefined) this.#dial();
  }

  /** Replaces the connection by a stream through a third peer. After that has closed, the peer is dialled again. */
  takeDetour(stream: Socket): void {
    this.#socket?.destroy();
    clearTimeout(this.#redial);
    this.#redial = undefined;

    this.#socket = stream;
    this.#isDetour = true;
    stream.once('close', () => {
      if (this.#socket === stream) this.#dialAnew();
    });
    this.#open(stream);
  }

  /** Gives up the dialled connection. Its silence goes unnoticed here while the peer sends on a connection of its own. */
  reconnect(): void {
    if (this.#stream === undefined || this.#isDetour) return;

    this.#socket?.destroy();
    this.#dialAnew();
  }

  /** Until the dial succeeds, the peer's own connection carries the frames. */
  #dialAnew(): void {
    this.#socket = undefined;
    this.#stream = undefined;
    this.#isDetour = false;
    this.#isUnreachable = true;
    if (!this.#isClosed) this.#dial();
  }

  get isInUse(): boolean {
    return this.#idleMs <= linkIdleMs;
  }

  /** Whether so many bytes wait to be sent that new messages will be late. */
  get isLate(): boolean {
    return this.#waitingBytes + (this.#stream?.writableLength ?? 0) >= largeFrameBytes;
  }

  /**
   * Closes the connection if it has been idle, without reporting the peer as down. It stays open if it may be the
   * peer's only way to reach this one. `elapsedMs`: the time since the last call.
   */
  closeIfIdle(elapsedMs: number): void {
    const stream = this.#stream;
    this.#idleMs += elapsedMs;
    if (this.#isDetour) return;
    if (stream === undefined || this.#idleMs <= linkIdleMs || !this.#dialsBack || stream.writableLength > 0) return;

    this.#socket = undefined;
    this.#stream = undefined;
    stream.end(() => stream.destroy());
  }

  /** Something arrived from the peer: on a connection that it made itself, or on this one. */
  heard(isOnOwnConnection: boolean): void {
    this.#dialsBack = isOnOwnConnection;
    this.excuseSilence();
  }

  excuseSilence(): void {
    this.#unansweredSinceMs = undefined;
    this.#vainKnocks = 0;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#redial);
    this.#socket?.destroy();
  }

  #dial(): void {
    const parsed = parseAddress(this.#address);
    if (!parsed.ok) {
      this.#lose(parsed.error);
      return;
    }

    const socket = connect({ ...parsed.value, noDelay: true, keepAlive: true, keepAliveInitialDelay: 5000 });
    this.#socket = socket;

    let reason = 'it closed the connection';
    const patience = setTimeout(() => {
      // The timeout was long enough as a pause, so the next try follows soon.
      this.#redialMs = redialFirstMs;
      socket.destroy(new Error('no answer'));
    }, connectTimeoutMs);

    socket.on('connect', () =>
      this.#surroundings.authenticate(socket, (stream) => {
        clearTimeout(patience);
        this.#open(stream);
      }),
    );

    socket.on('error', (error) => {
      reason = error.message;
    });

    socket.on('close', () => {
      clearTimeout(patience);
      if (this.#socket === socket) this.#lose(reason);
    });
  }

  /**
   * Probes a peer that sends nothing. If packets are lost without an error (a firewall, a machine without power), the
   * connection stays open and the platform retries less and less often, so it would stay silent long after the network
   * has recovered. A peer that can be reached is only idle or slow: it keeps its connection and the data on the way.
   * But after `vainKnocksMax` probes the connection is replaced anyway, because a device in between may have dropped
   * it, or the peer's name may have another address by now.
   */
  #mindSilence(): void {
    const now = performance.now();
    this.#unansweredSinceMs ??= now;
    if (this.#isKnocking || now - this.#unansweredSinceMs < silentMs) return;

    const parsed = parseAddress(this.#address);
    const socket = this.#socket;
    if (!parsed.ok) return;

    this.#isKnocking = true;
    probeReachable(parsed.value, (isReached) => {
      this.#isKnocking = false;
      const isSilent = this.#unansweredSinceMs !== undefined;
      this.#unansweredSinceMs = undefined;
      if (!isSilent || socket !== this.#socket) return;

      this.#vainKnocks = isReached ? this.#vainKnocks + 1 : 0;
      if (isReached && this.#vainKnocks < vainKnocksMax) return;

      this.#vainKnocks = 0;
      this.#surroundings.cutOff(this.#address);
      // Data that waits in the platform would arrive too late to be of use.
      socket?.resetAndDestroy();
    });
  }

  /**
   * Writes all waiting frames with one call, a few rounds of the event loop later. A busy peer collects the frames of
   * several turns in this way, which is worth the short delay. A link that was idle writes after this turn.
   */
  #flushSoon(): void {
    if (this.#isFlushDue) return;

    this.#isFlushDue = true;
    const untilMs = performance.now() + gatherMsMax;
    let turnsLeft = untilMs - this.#lastGatherEndMs > gatherMsMax ? 1 : turnsBeforeFlush;
    this.#lastGatherEndMs = untilMs;

    const onTurn = (): void => {
      turnsLeft--;
      if (turnsLeft > 0 && performance.now() < untilMs) {
        setImmediate(onTurn);
        return;
      }
      this.#isFlushDue = false;
      if (this.#stream !== undefined) this.#flush(this.#stream);
    };

    if (turnsLeft === 1) process.nextTick(onTurn);
    else setImmediate(onTurn);
  }

  #flush(socket: Socket): void {
    const areMany = this.#waiting.length > 1;
    if (areMany) socket.cork();
    for (const frame of this.#waiting) socket.write(frame);
    if (areMany) socket.uncork();
    this.#forgetWaiting();
  }

  #open(stream: Socket): void {
    this.#stream = stream;
    this.#isUnreachable = false;
    this.#redialMs = redialFirstMs;
    this.#unansweredSinceMs = undefined;
    this.#surroundings.opened(stream);
    this.#flush(stream);
    this.#surroundings.report({ kind: 'up', address: this.#address });
  }

  #lose(reason: string): void {
    this.#isUnreachable = this.#stream === undefined;
    this.#socket = undefined;
    this.#stream = undefined;
    if (this.#isClosed) return this.#forgetWaiting();

    const wayBack = this.#isUnreachable ? this.#surroundings.wayBack(this.#address) : undefined;
    if (wayBack === undefined) this.#surroundings.report({ kind: 'down', address: this.#address, reason });
    else for (const frame of this.#waiting) wayBack.write(frame);
    this.#forgetWaiting();
    this.#redialLater();
  }

  #redialLater(): void {
    const waitMs = this.#redialMs * (0.5 + Math.random());
    this.#redialMs = Math.min(this.#redialMs * 2, redialMaxMs);
    this.#redial = setTimeout(() => {
      this.#redial = undefined;
      if (this.#waiting.length > 0) this.#dial();
    }, waitMs);
  }

  #forgetWaiting(): void {
    this.#waiting = [];
    this.#waitingBytes = 0;
  }
}
