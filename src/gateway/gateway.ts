import { bytesOfText, IntMap } from '../base/index.ts';
import { type Command, isRead } from '../command/index.ts';
import { type Context, component } from '../component/index.ts';
import { Membership, PeerVersions } from '../membership/index.ts';
import { type Call, type Reply, StorePort } from '../router/index.ts';
import { levelWithWaiters } from '../state/index.ts';
import { type ConnectionId, Listener, type Timeout, type World } from '../world/index.ts';
import { rightsOf } from './access/accessCheck.ts';
import type { StoreUsers } from './access/storeSpace.ts';
import type { UserDirectory } from './access/userDirectory.ts';
import { Client } from './client.ts';
import type { CommandContext, Identity } from './commandContext.ts';
import { Cursors } from './commands/cursors.ts';
import { Admission, type AdmissionPolicy } from './connection/admission.ts';
import { AdmissionQueue } from './connection/admissionQueue.ts';
import { BlockedClients } from './connection/blockedClients.ts';
import { Connection, type ConnectionHost } from './connection/connection.ts';
import type { ReplySlot } from './connection/replySlot.ts';
import { replyToTaking } from './connection/waitRegistration.ts';
import type { Figures } from './figures.ts';
import {
  admissionPolicy,
  clientsMax,
  loginMsMax,
  pauseBytes,
  queryBytesTotalMax,
  replyBytesTotalMax,
  reviewMs,
  sparingBytes,
  timeoutMs,
  writerBytesMax,
} from './limits.ts';
import { ReplyWriter } from './protocol/replyWriter.ts';

const tooManyClients = bytesOfText('-ERR max number of clients reached\r\n');

export interface GatewayInit {
  readonly world: World;
  readonly identity: Identity;
  /** Counters that the gateway updates. */
  readonly figures: Figures;
  /** Limits for admission. The default suits the machines that peers usually run on. */
  readonly admission?: AdmissionPolicy;
  /** A lower limit for the number of clients, if the process may open few files. */
  readonly clientsMax?: number;
  /** Who may log in. Without it everybody may do everything. */
  readonly users?: UserDirectory | undefined;
  /** The stores of applications, whose users see only keys of their own. */
  readonly stores?: StoreUsers | undefined;
}

const required = { listener: Listener, access: StorePort, records: StorePort, membership: Membership };

/** Serves Redis clients: the Redis protocol over TCP, on any peer. */
export const Gateway = component('gateway', {
  requires: required,
  setup: (context, init: GatewayInit) => {
    const clientRegistry = new ClientRegistry(context, init);
    const { listener, membership } = context.requires;
    listener.on.opened(({ connection, remote }) => clientRegistry.open(connection, remote));
    listener.on.data(({ connection, bytes }) => clientRegistry.receive(connection, bytes));
    listener.on.congested(({ connection, waitingBytes }) => clientRegistry.congested(connection, waitingBytes));
    listener.on.drained(({ connection }) => clientRegistry.drained(connection));
    listener.on.ended(({ connection }) => clientRegistry.end(connection));
    listener.on.closed(({ connection }) => clientRegistry.onClosed(connection));
    membership.on.hint((fact) => clientRegistry.versions.learn(fact));
    membership.on.view(({ peers, systemId }) => {
      clientRegistry.systemId = systemId;
      clientRegistry.peersAlive = peers.filter(({ status }) => status === 'alive').length;
    });
  },
});

type GatewayContext = Context<Record<never, never>, typeof required>;

/** Whether the client accepts old data for this command. WATCH, change feeds and EXEC always read the latest data. */
function mayBeOld(command: Command, { maxStalenessMs }: Client): boolean {
  return maxStalenessMs > 0 && isRead(command) && !exact.has(command.kind);
}

const exact: ReadonlySet<Command['kind']> = new Set(['versions', 'changes', 'transaction']);

/** The clients of this peer and what their connections share. */
class ClientRegistry implements ConnectionHost {
  peersAlive = 1;
  systemId = '';
  readonly versions = new PeerVersions();
  readonly #context: GatewayContext;
  readonly #figures: Figures;
  readonly #commandContext: CommandContext;
  readonly #clients = new Map<ConnectionId, Client>();
  readonly #connections = new Map<ConnectionId, Connection>();
  /** Connections whose clients do not read what was written to them. */
  readonly #congested = new Set<Connection>();
  /** Reply slots whose command is with the store, by the tag of the call. */
  readonly #asked = new IntMap<ReplySlot>();
  readonly #admission: Admission;
  readonly #admissionQueue: AdmissionQueue;
  readonly #blockedClients: BlockedClients;
  readonly #review;
  #isReviewing = false;
  #isServing = false;
  readonly #replies;
  readonly #later;
  #lastTag = 0;
  #turnMs: number | undefined;
  #queryBytes = 0;
  #replyBytes = 0;
  #writer = new ReplyWriter();
  #dirty = new Set<Connection>();

  constructor(context: GatewayContext, init: GatewayInit) {
    this.#context = context;
    this.#figures = init.figures;
    this.#figures.startedMs = init.world.clock.monotonicMs();
    this.#blockedClients = this.#makeWaiters();
    this.#commandContext = {
      ...init,
      clientsMax: Math.min(clientsMax, init.clientsMax ?? clientsMax),
      cursors: new Cursors(init.world.entropy),
      clientRegistry: this.#clients,
      blockedClients: this.#blockedClients,
      systemId: () => this.systemId,
      peersAlive: () => this.peersAlive,
      disconnect: (client) => this.#disconnect(client),
    };
    this.#admission = new Admission(init.admission ?? admissionPolicy, this.#figures.startedMs);
    this.#admissionQueue = new AdmissionQueue(this.#admission, init.users?.protection);
    this.#replies = context.ref<Reply>((reply) => this.#answered(reply));
    this.#review = context.ref<void>(() => {
      this.#isReviewing = false;
      this.#admissionQueue.expire();
      if (this.#admissionQueue.waiting > 0) this.#keepReviewing();
    });
    this.#later = context.ref<Connection>((conversation) => this.flushAtTurnEnd(conversation));
    const changed = context.ref<void>(() => this.#dropStrangers());
    init.users?.follow(() => changed.tell());
  }

  open(connection: ConnectionId, remote: string): void {
    const { listener } = this.#context.requires;
    this.#figures.clientsEver++;
    if (this.#clients.size >= this.#commandContext.clientsMax) {
      this.#figures.clientsRefused++;
      listener.emit.write({ connection, bytes: tooManyClients });
      listener.emit.close({ connection });
      return;
    }
    const client = new Client(connection, remote, this.#commandContext.world.clock.monotonicMs());
    this.#clients.set(connection, client);
    this.#connections.set(connection, new Connection(client, this.#commandContext, this));
    this.#figures.clients = this.#clients.size;
    this.#awaitLogin(client);
  }

  /** Disconnects a client that does not log in: it would keep the place of one that does. */
  #awaitLogin(client: Client): void {
    const { users } = this.#commandContext;
    if (users === undefined) return;
    this.after(loginMsMax, () => {
      if (!client.hasEverLoggedIn && rightsOf(client, users) === undefined) this.#disconnect(client);
    });
  }

  receive(connection: ConnectionId, bytes: Uint8Array): void {
    const conversation = this.#connections.get(connection);
    if (conversation === undefined) {
      // The connection was opened before this gateway started. Its first bytes are lost, so the client has to
      // reconnect.
      this.#context.requires.listener.emit.close({ connection });
      return;
    }
    this.#figures.bytesIn += bytes.length;
    conversation.receive(bytes);
    this.#count(conversation);
    if (this.#queryBytes > queryBytesTotalMax) this.close(this.#greediest('waitingBytes') ?? conversation, true);
  }

  /**
   * Of the connections that do not read, the one that holds most. Such a connection may hold more than others until
   * memory runs short.
   */
  #greediest(what: 'waitingBytes' | 'replyBytes'): Connection | undefined {
    let largestBacklog: Connection | undefined;
    let most = pauseBytes;
    for (const conversation of this.#congested) {
      if (conversation[what] <= most) continue;
      largestBacklog = conversation;
      most = conversation[what];
    }
    return largestBacklog;
  }

  /** Disconnects clients that do not read, those with most unread replies first, until all replies fit in memory. */
  #boundReplies(): void {
    while (this.#replyBytes > replyBytesTotalMax) {
      const largestBacklog = this.#greediest('replyBytes');
      if (largestBacklog === undefined) return;
      this.close(largestBacklog, true);
    }
  }

  congested(connection: ConnectionId, waitingBytes: number): void {
    const conversation = this.#connections.get(connection);
    if (conversation === undefined) return;
    this.#congested.add(conversation);
    conversation.congested(waitingBytes);
    this.#count(conversation);
    this.#boundReplies();
  }

  drained(connection: ConnectionId): void {
    const conversation = this.#connections.get(connection);
    if (conversation === undefined) return;
    this.#congested.delete(conversation);
    conversation.drained();
  }

  /** A client that has ended its side of the stream does not keep waiting in a blocking command either. */
  end(connection: ConnectionId): void {
    const conversation = this.#connections.get(connection);
    if (conversation === undefined) return this.#context.requires.listener.emit.close({ connection });
    conversation.end();
    this.#blockedClients.release(connection, undefined);
  }

  /**
   * The stream is closed. Commands that the client sent before ending it are executed all the same, because many
   * clients do not wait for their last replies.
   */
  onClosed(connection: ConnectionId): void {
    const conversation = this.#connections.get(connection);
    if (conversation?.hasEnded) this.drained(connection);
    else this.forget(connection);
  }

  /**
   * Updates the totals over all connections: bytes that are not parsed yet, and bytes of replies that are not read yet.
   */
  #count(conversation: Connection): void {
    const bytes = conversation.isClosed ? 0 : conversation.waitingBytes;
    this.#queryBytes += bytes - conversation.countedBytes;
    conversation.countedBytes = bytes;
    const replyBytes = conversation.isClosed ? 0 : conversation.replyBytes;
    this.#replyBytes += replyBytes - conversation.countedReplyBytes;
    conversation.countedReplyBytes = replyBytes;
  }

  forget(connection: ConnectionId): void {
    const conversation = this.#connections.get(connection);
    if (conversation === undefined) return;
    conversation.onClosed();
    this.#admissionQueue.forget(conversation);
    this.#blockedClients.forget(conversation);
    this.#count(conversation);
    this.#connections.delete(connection);
    this.#clients.delete(connection);
    this.#congested.delete(conversation);
    this.#dirty.delete(conversation);
    this.#figures.clients = this.#clients.size;
  }

  call(command: Command, replySlot: ReplySlot): void {
    const tag = ++this.#lastTag;
    this.#asked.set(tag, replySlot);
    replySlot.calledMs = this.#nowMs;
    this.#admission.enter();
    this.#figures.asked = this.#asked.size;
    // Every field is named because this runs for each command, and spreading costs ten times as much.
    const { client } = replySlot.connection;
    const isOld = mayBeOld(command, client);
    const order = isOld ? 0 : client.id;
    const maxStalenessMs = isOld ? client.maxStalenessMs : undefined;
    const isEventual = !isOld && client.isEventual;
    const leftMs = timeoutMs - replySlot.waitedMs;
    const call: Call = {
      command,
      timeoutMs: leftMs,
      reply: this.#replies,
      tag,
      connectionOrder: order,
      maxStalenessMs,
      isEventual,
    };
    const { access, records } = this.#context.requires;
    const isRecord = replySlot.plan.kind === 'ask' && replySlot.plan.isRecord === true;
    (isRecord ? records : access).emit.call(call);
  }

  keeps(replySlot: ReplySlot, reply: Reply): boolean {
    return this.#blockedClients.keepsBlocked(replySlot, reply);
  }

  #makeWaiters(): BlockedClients {
    const review = this.#context.ref<void>(() => this.#blockedClients.review());
    const nowMs = (): number => this.#nowMs;
    const ignored = this.#context.ref<Reply>(() => undefined);
    return new BlockedClients({
      get nowMs() {
        return nowMs();
      },
      call: (command, replySlot) => this.call(command, replySlot),
      reply: (replySlot, reply) => replySlot.connection.onReply(replySlot, reply),
      waiterName: () =>
        this.versions.level < levelWithWaiters ? undefined : this.#commandContext.world.entropy.hex(16),
      send: (command, connectionOrder) =>
        this.#context.requires.access.emit.call({ command, timeoutMs, reply: ignored, tag: 0, connectionOrder }),
      ask: (command, then) => {
        const reply = this.#context.ref<Reply>(then);
        this.#context.requires.access.emit.call({ command, timeoutMs, reply, tag: 0, connectionOrder: 0 });
      },
      reviewAfter: (delayMs) => this.#commandContext.world.timer.after(delayMs, review),
    });
  }

  /**
   * The time of the first reading in this turn. Many commands share one reading of the clock, which costs as much as
   * finding a key.
   */
  get #nowMs(): number {
    if (this.#turnMs !== undefined) return this.#turnMs;
    this.#context.atTurnEnd(() => {
      this.#turnMs = undefined;
    });
    this.#turnMs = this.#commandContext.world.clock.monotonicMs();
    return this.#turnMs;
  }

  get waitMs(): number {
    return this.#admission.waitMs(this.#nowMs);
  }

  get isSparing(): boolean {
    return this.#replyBytes > sparingBytes;
  }

  get share(): number {
    return this.#admission.share(this.#nowMs, this.#admissionQueue.waiting);
  }

  admits(conversation: Connection): boolean {
    if (this.#admissionQueue.admits(conversation, this.#nowMs)) return true;
    this.#keepReviewing();
    return false;
  }

  /** Runs as long as clients are waiting. If the store stops answering, nothing else would wake them. */
  #keepReviewing(): void {
    if (this.#isReviewing) return;
    this.#isReviewing = true;
    this.#commandContext.world.timer.after(reviewMs, this.#review);
  }

  after(delayMs: number, then: () => void): Timeout {
    return this.#commandContext.world.timer.after(delayMs, this.#context.ref<void>(then));
  }

  write({ client }: Connection, bytes: Uint8Array): void {
    this.#figures.bytesOut += bytes.length;
    this.#context.requires.listener.emit.write({ connection: client.id, bytes });
  }

  pause({ client }: Connection): void {
    this.#context.requires.listener.emit.pause({ connection: client.id });
  }

  resume({ client }: Connection): void {
    this.#context.requires.listener.emit.resume({ connection: client.id });
  }

  close(conversation: Connection, isCut: boolean): void {
    if (conversation.isClosed) return;
    if (isCut) this.#figures.clientsCut++;
    this.#context.requires.listener.emit.close({ connection: conversation.client.id });
    this.forget(conversation.client.id);
  }

  flushAtTurnEnd(conversation: Connection): void {
    if (conversation.isClosed) return;
    if (this.#dirty.size === 0) this.#context.atTurnEnd(() => this.#flush());
    this.#dirty.add(conversation);
  }

  flushLater(conversation: Connection): void {
    this.#later.tell(conversation);
  }

  /** Users have changed: clients of those that are gone or off are disconnected. */
  #dropStrangers(): void {
    const { users } = this.#commandContext;
    if (users === undefined) return;
    for (const client of [...this.#clients.values()]) {
      const isRevoked =
        rightsOf(client, users) === undefined || users.isOfRemovedPeer(client.user, client.passwordHash);
      if (client.isLoggedIn && isRevoked) this.#disconnect(client);
    }
  }

  #disconnect(client: Client): void {
    const conversation = this.#connections.get(client.id);
    if (conversation !== undefined) this.close(conversation, true);
  }

  #answered(reply: Reply): void {
    const replySlot = this.#asked.get(reply.tag);
    if (replySlot === undefined) return;
    this.#asked.delete(reply.tag);
    const now = this.#nowMs;
    this.#admission.leave(now, now - replySlot.calledMs, this.#admissionQueue.waiting);
    if (this.#admissionQueue.waiting > 0) this.#serveAtTurnEnd();
    this.#figures.asked = this.#asked.size;
    if (reply.kind === 'unknown') this.#figures.unknown++;
    replySlot.tookMs = now - replySlot.calledMs;
    replySlot.connection.onReply(replySlot, replySlot.hasWaited ? replyToTaking(reply) : reply);
  }

  #serveAtTurnEnd(): void {
    if (this.#isServing) return;
    this.#isServing = true;
    this.#context.atTurnEnd(() => {
      this.#isServing = false;
      this.#admissionQueue.admitNext();
    });
  }

  #flush(): void {
    const dirty = this.#dirty;
    this.#dirty = new Set();
    for (const conversation of dirty) {
      conversation.flush(this.#writer);
      this.#count(conversation);
      if (this.#writer.peakBytes > 2 * writerBytesMax) this.#writer = new ReplyWriter();
    }
    this.#boundReplies();
  }
}
