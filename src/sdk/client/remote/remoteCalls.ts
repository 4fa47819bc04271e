import { type Bytes, encode } from '../../../foundation/base/index.ts';
import {
  type Command,
  clientRequest,
  command as commandSchema,
  isRead,
  unnamedOperation,
} from '../../../store/command/index.ts';
import { type Call, type Reply, refuseCommand, replyTo } from '../../../store/router/index.ts';
import { AddressRotation } from './addressRotation.ts';
import { type Channel, ChannelLink } from './channelLink.ts';
import type { ClientHost, LinkFailure } from './clientHost.ts';
import { cutOffMs, gaseousAfterMs, liquidRepliesMax, openBytesMax, openCallsMax, tickMs } from './limits.ts';
import { Link, type LinkCall, type LinkHost, type Login, type Welcome } from './link.ts';
import type { PhaseReply } from './phaseTracker.ts';

/** Options of a call, if they differ from the default. */
export interface CallOptions extends Pick<Call, 'maxStalenessMs' | 'isEventual' | 'commit'> {
  /** It passes the calls that wait at this client. Only for a few small ones, such as the renewal of a lease. */
  readonly isUrgent?: boolean;
}

interface RemoteCall extends LinkCall {
  readonly isWrite: boolean;
  /** Executing it twice does no harm, so it is sent again when its connection ends. */
  readonly isRepeatable: boolean;
  /** Its answer shows that the peer reaches the leader of a cell. */
  readonly needsLeader: boolean;
  readonly timeoutMs: number;
  readonly beganMs: number;
  /** Only a request for the phase gets a `PhaseReply`. */
  done(reply: Reply | PhaseReply): void;
}

const repeatable: ReadonlySet<Command['kind']> = new Set(['reserve', 'renew', 'release', 'resolve']);
const closedByProgram: LinkFailure = { kind: 'unreachable', reason: 'the client is closed' };
const cutOff: LinkFailure = { kind: 'unreachable', reason: 'it does not reach a majority' };
const tooManyCalls = 'this client has too many calls waiting. The command was not executed: try again later';

/**
 * Sends the calls of a client to one peer at a time, and dials the next address when that peer fails. Each call is
 * answered exactly once, and a write is sent at most once (CLIENT-1).
 */
export class RemoteCalls implements LinkHost<RemoteCall> {
  readonly #host: ClientHost;
  readonly #login: Login;
  readonly #rotation: AddressRotation;
  /** The link for new calls. */
  #link: Link<RemoteCall> | undefined;
  /** Links to peers that seem cut off. They close when their calls are answered. */
  readonly #draining = new Set<Link<RemoteCall>>();
  /** Calls that wait for a link or for room on it, in order. */
  #unsent = new Set<RemoteCall>();
  #welcome: Welcome | undefined;
  #opening: { readonly untilMs: number; readonly done: (failure?: LinkFailure) => void } | undefined;
  #lastTag = 0;
  #openCalls = 0;
  #openBytes = 0;
  #openWrites = 0;
  /** All times count ticks, and stand still while the client is idle. */
  #nowMs = 0;
  #dialMs = 0;
  #progressMs = 0;
  /** Replies in a row that named unavailable keys. */
  #liquidReplies = 0;
  #isTicking = false;
  #isClosed = false;

  constructor(addresses: readonly string[], login: Login, host: ClientHost) {
    this.#host = host;
    this.#login = login;
    this.#rotation = new AddressRotation(addresses);
  }

  /** The address that is in use, or will be dialled next. */
  get address(): string {
    return this.#rotation.current;
  }

  /** The id of the system for resume tokens, or empty; see `Bridge.systemId`. */
  get tokenSystemId(): string {
    return this.#welcome?.bindsTokens ? this.#welcome.systemId : '';
  }

  get openWrites(): number {
    return this.#openWrites;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Dials before the first call. Fails when all addresses have refused, or have been tried and the time is over. */
  open(timeoutMs: number, done: (failure?: LinkFailure) => void): void {
    this.#opening = { untilMs: this.#nowMs + timeoutMs, done };
    this.#proceed();
  }

  /** The call waits up to `timeoutMs` for a connection, and as long for the store. Throws if it cannot be encoded. */
  call(command: Command, timeoutMs: number, options: CallOptions, done: (reply: Reply) => void): void {
    const encoded = encode(commandSchema, command);
    const tag = ++this.#lastTag;
    const local = this.#localReply(command, encoded.length, tag, options);
    if (local !== undefined) return done(local);

    const { maxStalenessMs, commit } = options;
    const isEventual = Boolean(options.isEventual);
    const fields = { kind: 'call', tag, timeoutMs, maxStalenessMs, isEventual, commit, command: encoded } as const;
    const isWrite = !isRead(command);
    const isPoll = command.kind === 'changes';
    const call: RemoteCall = {
      tag,
      request: encode(clientRequest, fields),
      isPoll,
      isWrite,
      isRepeatable: !isWrite || repeatable.has(command.kind),
      needsLeader: !isEventual && !maxStalenessMs,
      timeoutMs,
      beganMs: this.#nowMs,
      done,
    };
    this.#begin(call, isPoll || options.isUrgent);
  }

  /** `done` gets undefined if no peer has answered. */
  askPhase(done: (reply: PhaseReply | undefined) => void): void {
    if (this.#isClosed) return done(undefined);
    const tag = ++this.#lastTag;
    this.#begin({
      tag,
      request: encode(clientRequest, { kind: 'phase', tag }),
      timeoutMs: gaseousAfterMs,
      beganMs: this.#nowMs,
      isPoll: false,
      isWrite: false,
      isRepeatable: true,
      needsLeader: false,
      done: (reply) => done(reply.kind === 'phase' ? reply : undefined),
    });
  }

  /** Subscribes to a shard channel, at whichever peer gets the calls. */
  listen(name: string, onMessage: (payload: Bytes) => void): Channel {
    return new ChannelLink(this.#host, { name, login: this.#login, address: () => this.address, onMessage });
  }

  #begin(call: RemoteCall, passesOthers = false): void {
    this.#count(call, 1);
    const link = this.#link;
    if (link?.isOpen && (passesOthers || (link.hasRoom && this.#unsent.size === 0))) link.send(call);
    else this.#unsent.add(call);
    this.#proceed();
  }

  /** Answers all calls: writes that were sent as unknown, the others as refused. Later calls are refused. */
  close(): void {
    this.#isClosed = true;
    for (const link of [this.#link, ...this.#draining]) link?.close(closedByProgram);
    for (const call of this.#unsent) this.#refuse(call, closedByProgram.reason);
  }

  onWelcome(link: Link<RemoteCall>, welcome: Welcome): void {
    // Versions and positions of watches mean nothing in another system (CLIENT-3).
    if ((this.#welcome ?? welcome).systemId !== welcome.systemId)
      return link.close({ kind: 'incompatible', reason: 'it belongs to another system than the peer before' });
    this.#welcome = welcome;
    this.#rotation.onSuccess();
    this.#endOpening();
    this.#proceed();
  }

  onReply(link: Link<RemoteCall>, call: RemoteCall, reply: Reply | PhaseReply): void {
    if (reply.kind === 'done') {
      if (call.needsLeader) this.#progressMs = this.#nowMs;
    } else if (link === this.#link && this.#suggestsCutOff(call, reply)) {
      this.#draining.add(link);
      this.#leave(cutOff);
    }
    this.#finish(call, reply);
    if (link !== this.#link && link.isIdle) link.close(cutOff);
    this.#proceed();
  }

  onClosed(link: Link<RemoteCall>, failure: LinkFailure, unanswered: readonly RemoteCall[]): void {
    this.#draining.delete(link);
    if (link === this.#link) this.#leave(failure);

    const repeated = unanswered.filter(({ isRepeatable }) => isRepeatable);
    this.#unsent = new Set([...repeated, ...this.#unsent]);
    for (const call of unanswered) {
      if (!call.isRepeatable) this.#finish(call, { kind: 'unknown', tag: call.tag, operation: unnamedOperation });
    }

    if (this.#opening !== undefined) this.#checkOpening(this.#opening.untilMs);
    this.#proceed();
  }

  /** Returns the reply to a call that needs no peer. */
  #localReply(command: Command, bytes: number, tag: number, { isUrgent }: CallOptions): Reply | undefined {
    if (this.#isClosed) return { kind: 'refused', tag, reason: closedByProgram.reason };
    if (command.kind === 'resolve' && command.session === unnamedOperation.session)
      return { kind: 'done', tag, answer: { kind: 'outcome', state: 'forgotten', answer: undefined } };

    const tooLarge = refuseCommand(bytes);
    if (tooLarge !== undefined) return replyTo(tag, tooLarge);

    const isFull = this.#openCalls >= openCallsMax || this.#openBytes + bytes > openBytesMax;
    return isFull && !isUrgent ? { kind: 'refused', tag, reason: tooManyCalls } : undefined;
  }

  /** A peer on the minority side of a partition answers heartbeats, but its calls time out. */
  #suggestsCutOff({ beganMs }: RemoteCall, reply: Reply | PhaseReply): boolean {
    if (reply.kind === 'phase') return this.#staysLiquid(reply);
    const isTimeout = reply.kind !== 'refused' || reply.blockedBy === undefined;
    return isTimeout && this.#rotation.others > 0 && this.#nowMs - Math.max(beganMs, this.#progressMs) >= cutOffMs;
  }

  #staysLiquid({ unavailable }: PhaseReply): boolean {
    if (unavailable === undefined) return false;
    this.#liquidReplies = unavailable.length === 0 ? 0 : this.#liquidReplies + 1;
    const peersTried = this.#liquidReplies / liquidRepliesMax;
    return Number.isInteger(peersTried) && peersTried > 0 && peersTried <= this.#rotation.others;
  }

  #leave(failure: LinkFailure): void {
    this.#link = undefined;
    this.#dialMs = this.#nowMs + this.#rotation.onFailure(failure);
  }

  /** Dials, sends and keeps the timer running, as far as there is work. */
  #proceed(): void {
    if (this.#isClosed) return;

    const link = this.#link;
    const needsLink = this.#unsent.size > 0 || this.#opening !== undefined;
    if (link === undefined && needsLink && this.#nowMs >= this.#dialMs)
      this.#link = new Link(this.#rotation.current, this.#login, this.#host, this);
    if (link?.isOpen && needsLink) this.#sendWaiting(link);
    if (this.#isTicking || (this.#openCalls === 0 && !needsLink)) return;

    this.#isTicking = true;
    this.#host.after(tickMs, () => this.#tick());
  }

  #sendWaiting(link: Link<RemoteCall>): void {
    for (const call of this.#unsent) {
      if (!link.hasRoom) return;
      this.#unsent.delete(call);
      link.send(call);
    }
  }

  #tick(): void {
    this.#isTicking = false;
    if (this.#isClosed) return;

    this.#nowMs += tickMs;
    for (const link of [this.#link, ...this.#draining]) link?.tick();

    // A call may wait for room as long as earlier ones succeed.
    const isLate = ({ beganMs, timeoutMs }: RemoteCall) =>
      this.#nowMs - Math.max(beganMs, this.#progressMs) > timeoutMs;
    for (const call of [...this.#unsent].filter(isLate)) this.#giveUp(call);
    this.#proceed();
  }

  #giveUp(call: RemoteCall): void {
    if (this.#link?.isOpen) return this.#refuse(call, 'timed out behind earlier calls. The command was not executed');
    const { kind, reason } = this.#rotation.failure;
    this.#refuse(call, `no connection to a peer (${reason})`, kind === 'denied' ? kind : undefined);
  }

  #checkOpening(untilMs: number): void {
    const { failure, isExhausted } = this.#rotation;
    if (isExhausted && (failure.kind !== 'unreachable' || this.#nowMs >= untilMs)) this.#endOpening(failure);
  }

  #endOpening(failure?: LinkFailure): void {
    const opening = this.#opening;
    this.#opening = undefined;
    opening?.done(failure);
  }

  #refuse(call: RemoteCall, reason: string, blockedBy?: 'denied'): void {
    if (this.#unsent.delete(call)) this.#finish(call, { kind: 'refused', tag: call.tag, reason, blockedBy });
  }

  #finish(call: RemoteCall, reply: Reply | PhaseReply): void {
    this.#count(call, -1);
    call.done(reply);
  }

  #count({ request, isWrite }: RemoteCall, sign: 1 | -1): void {
    this.#openCalls += sign;
    this.#openBytes += sign * request.length;
    if (isWrite) this.#openWrites += sign;
  }
}
