import { type Bytes, bytesOfText, keyOfBytes, Writer } from '../../../foundation/base/index.ts';
import type { ClientHost, LinkFailure, Stream } from './clientHost.ts';
import { failureOfError, foreignServer } from './handshakeFailure.ts';
import {
  heartbeatMsMax,
  openBytesMax,
  refusedRedialMs,
  slowestBytesPerMs,
  tickMs,
  watchHeartbeatAfterMs,
} from './limits.ts';
import type { Login } from './link.ts';
import { type RespFrame, RespFrames, writeCommand } from './resp.ts';

/** The subscription of one shard channel, with a way to publish to others. A message arrives once or not at all. */
export interface Channel {
  readonly isOpen: boolean;
  /** Why it is not open. Undefined while it is first dialled. */
  readonly failure: LinkFailure | undefined;
  publish(channel: string, payload: Bytes): void;
  close(): void;
}

export interface ChannelOptions {
  readonly name: string;
  readonly login: Login;
  /** Returns the address of the peer that the client's calls use, which is the one that works. */
  address(): string;
  onMessage(payload: Bytes): void;
}

interface ConnectionHost {
  onFrame(frame: RespFrame): void;
  onFailure(failure: LinkFailure): void;
}

const silent: LinkFailure = { kind: 'unreachable', reason: 'it does not answer' };
const otherPeer: LinkFailure = { kind: 'unreachable', reason: 'the client changes to another peer' };
const denied: LinkFailure = { kind: 'denied', reason: 'the user may not use SSUBSCRIBE, SPUBLISH or their channels' };

/** A connection that is watched by a heartbeat. */
class Connection {
  readonly #stream: Stream;
  readonly #owner: ConnectionHost;
  readonly #frames = new RespFrames();
  #silentMs = 0;
  #isClosed = false;

  constructor(host: ClientHost, address: string, login: Login, owner: ConnectionHost) {
    this.#owner = owner;
    this.#stream = host.dial(address, { onData: (bytes) => this.#receive(bytes), onClosed: owner.onFailure });
    if (login.length > 0) this.send('AUTH', login);
  }

  send(command: string, args: readonly Bytes[]): void {
    const writer = new Writer();
    writeCommand(writer, [bytesOfText(command), ...args]);
    this.#stream.write(writer.take());
  }

  /** `uploadBytes`: the size of the command that a heartbeat would wait behind. */
  tick(uploadBytes: number): void {
    if (this.#isClosed) return;

    this.#silentMs += tickMs;
    if (this.#silentMs === watchHeartbeatAfterMs) this.send('PING', []);
    if (this.#silentMs > watchHeartbeatAfterMs + heartbeatMsMax + uploadBytes / slowestBytesPerMs)
      this.#owner.onFailure(silent);
  }

  close(): void {
    this.#isClosed = true;
    this.#stream.close();
  }

  #receive(bytes: Bytes): void {
    this.#silentMs = 0;
    this.#frames.add(bytes);

    while (!this.#isClosed) {
      const frame = this.#frames.take();
      if (frame === undefined) return;

      if (frame.kind === 'foreign') this.#owner.onFailure(foreignServer);
      else if (frame.kind !== 'error') this.#owner.onFrame(frame);
      else this.#owner.onFailure(frame.text.startsWith('NOPERM') ? denied : failureOfError(frame.text));
    }
  }
}

/** A channel over two connections, because one that has subscribed cannot publish. It dials again after a failure. */
export class ChannelLink implements Channel {
  isOpen = false;
  failure: LinkFailure | undefined;
  readonly #host: ClientHost;
  readonly #options: ChannelOptions;
  #current: { readonly address: string; readonly subscriber: Connection; readonly publisher: Connection } | undefined;
  /** The sizes of the publications that the peer has not answered, and their sum. */
  #unanswered: number[] = [];
  #unansweredBytes = 0;
  /** The elements of the reply that the subscriber is reading. */
  #elements: Bytes[] = [];
  #pauseMs = 0;
  #isClosed = false;

  constructor(host: ClientHost, options: ChannelOptions) {
    this.#host = host;
    this.#options = options;
    this.#tick();
  }

  publish(channel: string, payload: Bytes): void {
    if (this.#current === undefined || this.#unansweredBytes > openBytesMax) return;

    this.#unanswered.push(payload.length);
    this.#unansweredBytes += payload.length;
    this.#current.publisher.send('SPUBLISH', [bytesOfText(channel), payload]);
  }

  close(): void {
    this.#isClosed = true;
    this.#disconnect({ kind: 'unreachable', reason: 'the channel is closed' });
  }

  #tick(): void {
    if (this.#isClosed) return;

    if (this.#current !== undefined && this.#current.address !== this.#options.address()) this.#disconnect(otherPeer);
    this.#current?.subscriber.tick(0);
    this.#current?.publisher.tick(this.#unanswered[0] ?? 0);

    this.#pauseMs -= tickMs;
    if (this.#current === undefined && this.#pauseMs <= 0) this.#dial();
    this.#host.after(tickMs, () => this.#tick());
  }

  #dial(): void {
    const { name, login } = this.#options;
    const address = this.#options.address();
    const connect = (onFrame: ConnectionHost['onFrame']): Connection =>
      new Connection(this.#host, address, login, { onFrame, onFailure: (failure) => this.#disconnect(failure) });

    const subscriber = connect((frame) => this.#onSubscriberFrame(frame));
    const publisher = connect(({ kind }) => {
      if (kind === 'integer') this.#unansweredBytes -= this.#unanswered.shift() ?? 0;
    });

    subscriber.send('SSUBSCRIBE', [bytesOfText(name)]);
    this.#current = { address, subscriber, publisher };
  }

  #onSubscriberFrame(frame: RespFrame): void {
    if (frame.kind === 'array') this.#elements = [];

    // Only the confirmation of the subscription has an integer.
    if (frame.kind === 'integer') {
      this.isOpen = true;
      this.failure = undefined;
    }

    if (frame.kind !== 'bulk') return;

    this.#elements.push(frame.bytes.subarray(frame.at, frame.end));
    const [type, , payload] = this.#elements;
    if (payload !== undefined && keyOfBytes(type!) === 'smessage') this.#options.onMessage(payload);
  }

  #disconnect(failure: LinkFailure): void {
    this.#current?.subscriber.close();
    this.#current?.publisher.close();
    this.#current = undefined;
    this.#unanswered = [];
    this.#unansweredBytes = 0;

    this.isOpen = false;
    this.failure = failure;
    this.#pauseMs = failure.kind === 'unreachable' ? 0 : refusedRedialMs;
  }
}
