import { type Bytes, bytesOfText, encode, IntMap, parse, Writer } from '../../../foundation/base/index.ts';
import { type ClientReply, clientReply, clientRequest } from '../../../store/command/index.ts';
import type { Reply } from '../../../store/router/index.ts';
import type { ClientHost, LinkFailure, Stream } from './clientHost.ts';
import { failureOfError, foreignServer } from './handshakeFailure.ts';
import {
  handshakeMsMax,
  heartbeatAfterMs,
  heartbeatMsMax,
  sentBytesMax,
  sentCallsMax,
  slowestBytesPerMs,
  tickMs,
  watchHeartbeatAfterMs,
} from './limits.ts';
import type { PhaseReply } from './phaseTracker.ts';
import { type RespFrame, RespFrames, writeCall, writeCommand } from './resp.ts';

/** The arguments of `AUTH`: a password, or a user and a password. Empty in a system without users. */
export type Login = readonly Bytes[];

export type Welcome = ClientReply & { readonly kind: 'welcome' };

/** A call as a connection sees it. */
export interface LinkCall {
  readonly tag: number;
  /** An encoded `ClientRequest`. */
  readonly request: Bytes;
  /** It waits for a change, so it does not count as in flight. */
  readonly isPoll: boolean;
}

/** The owner of a link. `onClosed` is the last event, and has the calls that were not answered. */
export interface LinkHost<C extends LinkCall> {
  onWelcome(link: Link<C>, welcome: Welcome): void;
  onReply(link: Link<C>, call: C, reply: Reply | PhaseReply): void;
  onClosed(link: Link<C>, failure: LinkFailure, unanswered: readonly C[]): void;
}

const hello = encode(clientRequest, { kind: 'hello' });
const auth = bytesOfText('AUTH');
const silent: LinkFailure = { kind: 'unreachable', reason: 'it does not answer' };
const silentAtLogin: LinkFailure = { ...silent, reason: `${silent.reason}, or delays the refusal of a wrong password` };
const invalidReply: LinkFailure = { kind: 'incompatible', reason: 'its reply cannot be read. Upgrade this client' };

/** One connection to a peer: its login, the calls in flight on it, and the heartbeat that detects a silent peer. */
export class Link<C extends LinkCall> {
  readonly address: string;
  readonly #host: ClientHost;
  readonly #owner: LinkHost<C>;
  readonly #stream: Stream;
  readonly #frames = new RespFrames();
  readonly #calls = new IntMap<C>();
  readonly #hasLogin: boolean;
  #unwritten: Bytes[] = [];
  #inFlight = 0;
  #inFlightBytes = 0;
  #state: 'opening' | 'open' | 'closed' = 'opening';
  #silentMs = 0;
  #isHeartbeatDue = true;

  constructor(address: string, login: Login, host: ClientHost, owner: LinkHost<C>) {
    this.address = address;
    this.#host = host;
    this.#owner = owner;
    this.#hasLogin = login.length > 0;
    this.#stream = host.dial(address, {
      onData: (bytes) => this.#receive(bytes),
      onClosed: (failure) => this.close(failure),
    });

    const writer = new Writer();
    if (this.#hasLogin) writeCommand(writer, [auth, ...login]);
    writeCall(writer, hello);
    this.#stream.write(writer.take());
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  get isIdle(): boolean {
    return this.#calls.size === 0;
  }

  get hasRoom(): boolean {
    return this.#inFlight < sentCallsMax && this.#inFlightBytes < sentBytesMax;
  }

  send(call: C): void {
    // Silence counts from the moment at which a prompt answer is expected.
    if (this.#inFlight === 0 && !call.isPoll && this.#isHeartbeatDue) this.#silentMs = 0;
    this.#calls.set(call.tag, call);
    this.#count(call, 1);
    this.#write(call.request);
  }

  /** Called every `tickMs` while the client has calls. */
  tick(): void {
    if (this.isOpen && this.isIdle) return;

    this.#silentMs += tickMs;
    const heartbeatMs = this.#inFlight > 0 ? heartbeatAfterMs : watchHeartbeatAfterMs;
    const limitMs = this.isOpen
      ? heartbeatMs + heartbeatMsMax + this.#inFlightBytes / slowestBytesPerMs
      : handshakeMsMax;
    if (this.#silentMs > limitMs) return this.close(this.#hasLogin && !this.isOpen ? silentAtLogin : silent);
    if (!this.isOpen || this.#silentMs <= heartbeatMs || !this.#isHeartbeatDue) return;

    this.#isHeartbeatDue = false;
    this.#write(hello);
  }

  close(failure: LinkFailure): void {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.#stream.close();
    const unanswered = [...this.#calls.values()].sort((a, b) => a.tag - b.tag);
    this.#owner.onClosed(this, failure, unanswered);
  }

  #count(call: C, sign: 1 | -1): void {
    if (call.isPoll) return;
    this.#inFlight += sign;
    this.#inFlightBytes += sign * call.request.length;
  }

  #write(request: Bytes): void {
    if (this.#unwritten.push(request) === 1) this.#host.atTurnEnd(() => this.#flush());
  }

  #flush(): void {
    const requests = this.#unwritten;
    this.#unwritten = [];
    if (this.#state === 'closed') return;
    sharedWriter.reset();
    for (const request of requests) writeCall(sharedWriter, request);
    this.#stream.write(sharedWriter.take());
  }

  #receive(bytes: Bytes): void {
    this.#silentMs = 0;
    this.#isHeartbeatDue = true;
    this.#frames.add(bytes);
    while (this.#state !== 'closed') {
      const frame = this.#frames.take();
      if (frame === undefined) return;
      this.#handle(frame);
    }
  }

  #handle(frame: RespFrame): void {
    if (frame.kind === 'status') return;
    if (frame.kind === 'error') return this.close(failureOfError(frame.text));
    if (frame.kind !== 'bulk') return this.close(foreignServer);

    const parsed = parse(clientReply, frame.bytes, frame.at, frame.end);
    if (!parsed.ok) return this.close(invalidReply);

    const reply = parsed.value;
    if (reply.kind === 'welcome') return this.#welcome(reply);
    if (reply.kind === 'refused' && reply.tag === 0) return this.close({ kind: 'denied', reason: reply.reason });

    const call = this.#calls.get(reply.tag);
    if (call === undefined) return this.close(invalidReply);

    this.#calls.delete(reply.tag);
    this.#count(call, -1);
    this.#owner.onReply(this, call, reply);
  }

  #welcome(welcome: Welcome): void {
    if (this.isOpen) return;
    if (welcome.systemId === '') return this.close({ kind: 'unreachable', reason: 'the peer is starting' });
    this.#state = 'open';
    this.#owner.onWelcome(this, welcome);
  }
}

/** One buffer for all links of a program, which may have thousands. */
const sharedWriter = new Writer();
