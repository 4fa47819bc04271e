import { bytesOfText, IntMap, type Key, levelFor, parse } from '../../foundation/base/index.ts';
import { type Context, component } from '../../foundation/component/index.ts';
import { type Fact, Membership, type PeerInfo, PeerVersions } from '../../foundation/membership/index.ts';
import { type ConnectionId, Listener, patientClockOf, type Timeout, type World } from '../../foundation/world/index.ts';
import { cellHint, cellTopicPrefix } from '../../store/cell/index.ts';
import { type Command, isDatabaseBorder } from '../../store/command/index.ts';
import { type Call, type Reply, StorePort } from '../../store/router/index.ts';
import { mayUseTopics, rightsOf, usableKeys } from './access/accessCheck.ts';
import type { StoreUsers } from './access/storeSpace.ts';
import type { UserDirectory } from './access/userDirectory.ts';
import { CellProbes } from './calls/cellProbes.ts';
import { SharedPolls } from './calls/sharedPolls.ts';
import { Client } from './client.ts';
import type { CommandContext, Identity } from './commandContext.ts';
import { ClientPause } from './commands/client/clientPause.ts';
import { commandTable } from './commands/commandTable.ts';
import { Cursors } from './commands/cursors.ts';
import { MemoryLimit } from './commands/server/memoryLimit.ts';
import { Admission, type AdmissionPolicy } from './connection/admission.ts';
import { AdmissionQueue } from './connection/admissionQueue.ts';
import { BlockedClients } from './connection/blockedClients.ts';
import { Connection, type ConnectionHost } from './connection/connection.ts';
import { waitForLevel } from './connection/levelWait.ts';
import type { ReplySlot } from './connection/replySlot.ts';
import { mayBeOld } from './connection/staleReads.ts';
import { TurnClock } from './connection/turnClock.ts';
import { replyToTaking } from './connection/waitRegistration.ts';
import type { Figures } from './figures.ts';
import { LibraryDirectory } from './functions/libraryDirectory.ts';
import { Monitors } from './inspection/monitors.ts';
import { firstClientIdOf, runIdOf } from './inspection/runId.ts';
import { SlowLog } from './inspection/slowLog.ts';
import {
  admissionPolicy,
  clientsMax,
  loginMsMax,
  pauseBytes,
  probeTimeoutMs,
  queryBytesTotalMax,
  replyBytesTotalMax,
  reviewMs,
  sparingBytes,
  timeoutMs,
  writerBytesMax,
} from './limits.ts';
import type { ClientCall } from './plan.ts';
import { ReplyWriter } from './protocol/replyWriter.ts';
import { onAnnouncement } from './pubsub/announcements.ts';
import { Broker } from './pubsub/broker.ts';
import { KeyspaceEvents } from './pubsub/keyspaceEvents.ts';
import { Channels, serveChannels } from './pubsub/localChannels.ts';
import { pubsubProtocol } from './pubsub/messages.ts';
import type { ProgramRunner } from './scripts/programRunner.ts';

const closedStoreText = 'this peer has been out of contact, and the store may be in a restore';
const tooManyClients = bytesOfText('-ERR max number of clients reached\r\n');

export interface GatewayInit {
  readonly world: World;
  readonly identity: Identity;
  /** Shared with the cells and the router of the peer. */
  readonly scripts: ProgramRunner;
  /** Counters that the gateway updates. */
  readonly figures: Figures;
  /** Limits for admission. The default suits the machines that peers usually run on. */
  readonly admission?: AdmissionPolicy;
  /** A lower limit for the number of clients, if the process may open few files. */
  readonly clientsMax?: number;
  /** The users that may log in. Without it all clients may run all commands. */
  readonly users?: UserDirectory | undefined;
  /** The stores of applications, whose users see only keys of their own. */
  readonly stores?: StoreUsers | undefined;
  /** Whether the user of a store may reach its keys now, on the patient clock, and in which epoch. Missing: always. */
  readonly storeAccess?: { isOpen(user: string, nowMs: number): boolean; epochOf(user: string): number } | undefined;
}

const provided = { channels: Channels };
const required = {
  listener: Listener,
  access: StorePort,
  records: StorePort,
  membership: Membership,
  pubsub: pubsubProtocol.port,
};

/** Serves Redis clients: the Redis protocol over TCP, on any peer. */
export const Gateway = component('gateway', {
  provides: provided,
  requires: required,
  setup: (context, init: GatewayInit) => {
    const clientRegistry = new ClientRegistry(context, init);
    const { listener, membership, pubsub } = context.requires;
    listener.on.opened(({ connection: id, remote }) => clientRegistry.open(id, remote));
    listener.on.data(({ connection: id, bytes }) => clientRegistry.receive(id, bytes));
    listener.on.congested(({ connection: id, waitingBytes }) => clientRegistry.congested(id, waitingBytes));
    listener.on.drained(({ connection: id }) => clientRegistry.drained(id));
    listener.on.ended(({ connection: id }) => clientRegistry.end(id));
    listener.on.closed(({ connection: id }) => clientRegistry.onClosed(id));
    membership.on.hint((fact) => clientRegistry.onHint(fact));
    pubsub.on.received(({ from, message }) => clientRegistry.broker.receive(from, message));
    serveChannels(context.provides.channels, clientRegistry.broker);

    membership.on.view((view) => {
      const { peers, systemId } = view;
      clientRegistry.broker.onView(view);
      clientRegistry.systemId = systemId;
      clientRegistry.peers = peers;
    });
  },
});

type GatewayContext = Context<typeof provided, typeof required>;

function cellProbesOf(context: GatewayContext, { clock }: World): CellProbes {
  const { emit } = context.requires.access;
  return new CellProbes({
    nowMs: () => clock.monotonicMs(),
    cells: (done) => emit.cells({ reply: context.ref(done) }),
    read: (key, done) => {
      const command = { kind: 'versions', keys: [key] } as const;
      emit.call({ command, timeoutMs: probeTimeoutMs, reply: context.ref(done), tag: 0, connectionOrder: 0 });
    },
  });
}

/** The clients of this peer and what their connections share. */
class ClientRegistry implements ConnectionHost {
  peers: readonly PeerInfo[] = [];
  systemId = '';
  #hasDatabases = false;
  readonly versions = new PeerVersions();
  readonly broker = new Broker({
    nowMs: () => this.#clock.patientMs,
    after: (delayMs, then) => this.after(delayMs, then),
    atTurnEnd: (run) => this.#context.atTurnEnd(run),
    send: (to, message) => this.#context.requires.pubsub.emit.send({ to, message }),
    push: ({ id }, bytes) => this.#connections.get(id)?.push(bytes),
    onAnnouncement: (announcement, done, from) => onAnnouncement(announcement, this.#commandContext, done, from),
    onChange: (topic) => this.#commandContext.keyspaceEvents.onChange(topic),
  });
  readonly #context: GatewayContext;
  readonly #figures: Figures;
  readonly #storeAccess: GatewayInit['storeAccess'];
  readonly #commandContext: CommandContext;
  readonly #clients = new Map<ConnectionId, Client>();
  readonly #connections = new Map<ConnectionId, Connection>();
  /** Connections whose clients do not read what was written to them. */
  readonly #congested = new Set<Connection>();
  /** Reply slots whose command is in flight, by the tag of the call. */
  readonly #inFlight = new IntMap<ReplySlot>();
  readonly #admission: Admission;
  readonly #admissionQueue: AdmissionQueue;
  readonly #blockedClients: BlockedClients;
  readonly #review;
  #isReviewing = false;
  #isServing = false;
  readonly #replies;
  readonly #later;
  #lastTag = 0;
  /** These are not in `#inFlight`, because their duration says nothing about load. */
  readonly #polls = new SharedPolls((command, timeoutMs, onReply) => {
    const reply = this.#context.ref(onReply);
    this.#context.requires.access.emit.call({ command, timeoutMs, reply, tag: 0, connectionOrder: 0 });
  });
  readonly #clock: TurnClock;
  #queryBytes = 0;
  #replyBytes = 0;
  #writer = new ReplyWriter();
  #dirty = new Set<Connection>();

  constructor(context: GatewayContext, init: GatewayInit) {
    this.#context = context;
    this.#clock = new TurnClock(init.world, (run) => context.atTurnEnd(run));
    this.#storeAccess = init.storeAccess;
    this.#figures = init.figures;
    this.#figures.startedMs = init.world.clock.monotonicMs();
    this.#blockedClients = this.#makeWaiters();
    this.#commandContext = this.#makeContext(init);
    init.scripts.serve(this.#commandContext);
    this.#admission = new Admission(init.admission ?? admissionPolicy, patientClockOf(init.world).monotonicMs());
    this.#admissionQueue = new AdmissionQueue(this.#admission, init.users?.protection);
    this.#replies = context.ref<Reply>((reply) => this.#answered(reply));

    this.#review = context.ref<void>(() => {
      this.#isReviewing = false;
      this.#admissionQueue.expire();
      if (this.#admissionQueue.waiting > 0) this.#keepReviewing();
    });

    this.#later = context.ref<Connection>((connection) => this.flushAtTurnEnd(connection));
    const changed = context.ref<void>(() => this.#dropStrangers());
    init.users?.follow(() => changed.tell());
  }

  #makeContext(init: GatewayInit): CommandContext {
    const { access, records } = this.#context.requires;
    const askOf = (port: typeof access) => (command: Command, then: (reply: Reply) => void) =>
      port.emit.call({ command, timeoutMs, reply: this.#context.ref(then), tag: 0, connectionOrder: 0 });
    const shared = {
      level: () => this.versions.level,
      after: (delayMs: number, then: () => void) => this.after(delayMs, then),
      askRecords: askOf(records),
    };
    const mayUseKey = (client: Client, key: Key): boolean => usableKeys(client, init.users)(key);
    const { subscriptions } = this.broker;
    return {
      ...init,
      ...shared,
      clientsMax: Math.min(clientsMax, init.clientsMax ?? clientsMax),
      cellProbes: cellProbesOf(this.#context, init.world),
      runId: runIdOf(init.identity, init.world.clock.wallMs()),
      slowLog: new SlowLog(init.world.clock),
      monitors: this.#makeMonitors(init),
      commands: commandTable,
      broker: this.broker,
      keyspaceEvents: new KeyspaceEvents({ ...shared, subscriptions, ask: askOf(access), mayUseKey }),
      memoryLimit: new MemoryLimit(init.identity.usage, () => this.#clock.nowMs),
      pause: new ClientPause({ nowMs: () => this.#clock.nowMs, after: shared.after }),
      scripts: init.scripts.cache,
      libraries: new LibraryDirectory({ ...shared, nowMs: () => init.world.clock.monotonicMs() }),
      cursors: new Cursors(init.world.entropy),
      clientRegistry: this.#clients,
      blockedClients: this.#blockedClients,
      systemId: () => this.systemId,
      hasDatabases: () => this.#hasDatabases,
      peersAlive: () => Math.max(1, this.peers.filter(({ status }) => status === 'alive').length),
      disconnect: (client) => this.#disconnect(client),
    };
  }

  #makeMonitors({ world, users }: GatewayInit): Monitors {
    return new Monitors({
      clock: world.clock,
      broker: this.broker,
      users,
      level: () => this.versions.level,
      after: (delayMs, then) => this.after(delayMs, then),
      atTurnEnd: (run) => this.#context.atTurnEnd(run),
      push: ({ id }, bytes) => this.#connections.get(id)?.push(bytes),
      mayMonitor: (client) => rightsOf(client, users)?.mayRun(commandTable.get('monitor')!, '') ?? users === undefined,
    });
  }

  onHint(fact: Fact): void {
    this.versions.learn(fact);
    const hint =
      this.#hasDatabases || !fact.topic.startsWith(cellTopicPrefix) ? undefined : parse(cellHint, fact.bytes);
    if (hint?.ok) this.#hasDatabases = isDatabaseBorder(hint.value.from);
  }

  open(id: ConnectionId, remote: string): void {
    const { listener } = this.#context.requires;
    this.#figures.clientsEver++;
    if (this.#clients.size >= this.#commandContext.clientsMax) {
      this.#figures.clientsRefused++;
      listener.emit.write({ connection: id, bytes: tooManyClients });
      listener.emit.close({ connection: id });
      return;
    }

    const { world, runId } = this.#commandContext;
    const client = new Client(id, remote, world.clock.monotonicMs(), firstClientIdOf(runId));
    const connection = new Connection(client, this.#commandContext, this);
    this.#clients.set(id, client);
    this.#connections.set(id, connection);
    this.#figures.clients = this.#clients.size;
    this.#awaitLogin(connection);
  }

  /** Disconnects a client that does not log in in time, because it occupies a connection slot. */
  #awaitLogin(connection: Connection): void {
    const { users } = this.#commandContext;
    if (users === undefined) return;

    const { client } = connection;
    connection.after(loginMsMax, () => {
      if (!client.hasEverLoggedIn && rightsOf(client, users) === undefined) this.#disconnect(client);
    });
  }

  receive(id: ConnectionId, bytes: Uint8Array): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) {
      // The connection was opened before this gateway started. Its first bytes are lost, so the client has to
      // reconnect.
      this.#context.requires.listener.emit.close({ connection: id });
      return;
    }

    this.#figures.bytesIn += bytes.length;
    connection.receive(bytes);
    this.#count(connection);
    if (this.#queryBytes > queryBytesTotalMax) this.close(this.#greediest('waitingBytes') ?? connection, true);
  }

  /**
   * Returns the congested connection that holds most memory. Such a connection may hold more than others until memory
   * runs short.
   */
  #greediest(what: 'waitingBytes' | 'replyBytes'): Connection | undefined {
    let largestBacklog: Connection | undefined;
    let most = pauseBytes;
    for (const connection of this.#congested) {
      if (connection[what] <= most) continue;
      largestBacklog = connection;
      most = connection[what];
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

  congested(id: ConnectionId, waitingBytes: number): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    this.#congested.add(connection);
    connection.congested(waitingBytes);
    this.#count(connection);
    this.#boundReplies();
  }

  drained(id: ConnectionId): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    this.#congested.delete(connection);
    connection.drained();
  }

  /** A client that has ended its side of the stream does not keep waiting in a blocking command either. */
  end(id: ConnectionId): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return this.#context.requires.listener.emit.close({ connection: id });
    connection.end();
    this.#blockedClients.release(id, undefined);
  }

  /**
   * The stream is closed. Commands that the client sent before ending it are executed all the same, because many
   * clients do not wait for their last replies.
   */
  onClosed(id: ConnectionId): void {
    const connection = this.#connections.get(id);
    if (connection?.hasEnded) this.drained(id);
    else this.forget(id);
  }

  /**
   * Updates the totals over all connections: bytes that are not parsed yet, and bytes of replies that are not read yet.
   */
  #count(connection: Connection): void {
    const bytes = connection.isClosed ? 0 : connection.waitingBytes;
    this.#queryBytes += bytes - connection.countedBytes;
    connection.countedBytes = bytes;
    const replyBytes = connection.isClosed ? 0 : connection.replyBytes;
    this.#replyBytes += replyBytes - connection.countedReplyBytes;
    connection.countedReplyBytes = replyBytes;
  }

  forget(id: ConnectionId): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;

    connection.onClosed();
    this.#admissionQueue.forget(connection);
    this.#blockedClients.forget(connection);
    this.broker.subscriptions.removeAll(connection.client);
    this.#commandContext.monitors.remove(connection.client);
    this.#count(connection);
    this.#connections.delete(id);
    this.#clients.delete(id);
    this.#congested.delete(connection);
    this.#dirty.delete(connection);
    this.#figures.clients = this.#clients.size;
  }

  get hasRoomForPoll(): boolean {
    return this.#polls.hasRoom;
  }

  callForLibrary(command: Command, call: ClientCall, replySlot: ReplySlot): void {
    if (call.callClass === 'poll')
      return this.#polls.add(command, call.timeoutMs, (reply) => replySlot.connection.onReply(replySlot, reply));
    if (this.#isStoreClosed(replySlot)) return this.#refuseClosed(replySlot);

    this.#context.requires.access.emit.call({
      command,
      encoded: call.encoded,
      timeoutMs: call.timeoutMs - replySlot.waitedMs,
      reply: this.#replies,
      tag: this.#enter(replySlot),
      connectionOrder: 0,
      maxStalenessMs: call.maxStalenessMs,
      isEventual: call.isEventual,
      commit: call.commit,
      storeEpoch: this.#storeEpochOf(replySlot),
    });
  }

  /** OPS-10. It is checked for each call, because a blocked client makes calls long after its request. */
  #isStoreClosed({ connection: { client } }: ReplySlot): boolean {
    return client.space !== '' && this.#storeAccess?.isOpen(client.user, this.#clock.patientMs) === false;
  }

  #storeEpochOf({ connection: { client } }: ReplySlot): number | undefined {
    const hasEpoch = client.space !== '' && this.versions.level >= levelFor.storeEpochs;

    return hasEpoch ? this.#storeAccess?.epochOf(client.user) : undefined;
  }

  #refuseClosed(replySlot: ReplySlot): void {
    this.#replies.tell({ kind: 'refused', tag: this.#enter(replySlot), reason: closedStoreText });
  }

  /** Counts a command as in flight. Returns the tag for its call. */
  #enter(replySlot: ReplySlot): number {
    this.#inFlight.set(++this.#lastTag, replySlot);
    replySlot.calledMs = this.#clock.nowMs;
    this.#admission.enter();
    this.#figures.inFlight = this.#inFlight.size;
    return this.#lastTag;
  }

  call(command: Command, replySlot: ReplySlot): void {
    if (this.#isStoreClosed(replySlot)) return this.#refuseClosed(replySlot);

    const tag = this.#enter(replySlot);
    // Every field is named because this runs for each command, and spreading costs ten times as much.
    const { client } = replySlot.connection;
    const isOld = mayBeOld(command, client);
    const order = isOld ? 0 : client.id;
    const maxStalenessMs = isOld ? client.maxStalenessMs : undefined;
    const isEventual = !isOld && client.isEventual;
    const leftMs = timeoutMs - replySlot.waitedMs;
    const plan = replySlot.plan.kind === 'ask' ? replySlot.plan : undefined;
    const call: Call = {
      command,
      encoded: plan?.command === command ? plan.encoded : undefined,
      timeoutMs: leftMs,
      reply: this.#replies,
      tag,
      connectionOrder: order,
      isOrderedByKey: client.isOrderedByKey,
      meanAnswerBytes: replySlot.connection.meanReplyBytes,
      maxStalenessMs,
      isEventual,
      storeEpoch: this.#storeEpochOf(replySlot),
    };
    const { access, records } = this.#context.requires;
    (plan?.isRecord ? records : access).emit.call(call);
  }

  keeps(replySlot: ReplySlot, reply: Reply): boolean {
    return this.#blockedClients.keepsBlocked(replySlot, reply);
  }

  #makeWaiters(): BlockedClients {
    const review = this.#context.ref<void>(() => this.#blockedClients.review());
    const nowMs = (): number => this.#clock.nowMs;
    const ignored = this.#context.ref<Reply>(() => undefined);
    return new BlockedClients({
      get nowMs() {
        return nowMs();
      },
      call: (command, replySlot) => this.call(command, replySlot),
      reply: (replySlot, reply) => replySlot.connection.onReply(replySlot, reply),
      waiterName: () =>
        this.versions.level < levelFor.waiters ? undefined : this.#commandContext.world.entropy.hex(16),
      send: (command, connectionOrder) =>
        this.#context.requires.access.emit.call({ command, timeoutMs, reply: ignored, tag: 0, connectionOrder }),
      ask: (command, then) => {
        const reply = this.#context.ref<Reply>(then);
        this.#context.requires.access.emit.call({ command, timeoutMs, reply, tag: 0, connectionOrder: 0 });
      },
      reviewAfter: (delayMs) => this.#commandContext.world.timer.after(delayMs, review),
    });
  }

  get waitMs(): number {
    return this.#admission.waitMs(this.#clock.patientMs, this.#admissionQueue.waiting);
  }

  get hasFewWaiting(): boolean {
    return this.#admission.areFew(this.#admissionQueue.waiting);
  }

  get isSparing(): boolean {
    return this.#replyBytes > sparingBytes;
  }

  get share(): number {
    return this.#admission.share(this.#clock.patientMs, this.#admissionQueue.waiting);
  }

  admits(connection: Connection): boolean {
    if (this.#admissionQueue.admits(connection, this.#clock.patientMs)) return true;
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

  waitForLevel(level: number, done: () => void): void {
    waitForLevel(level, this, done);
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

  close(connection: Connection, isCut: boolean): void {
    if (connection.isClosed) return;
    if (isCut) this.#figures.clientsCut++;
    this.#context.requires.listener.emit.close({ connection: connection.client.id });
    this.forget(connection.client.id);
  }

  flushAtTurnEnd(connection: Connection): void {
    if (connection.isClosed) return;
    if (this.#dirty.size === 0) this.#context.atTurnEnd(() => this.#flush());
    this.#dirty.add(connection);
  }

  flushLater(connection: Connection): void {
    this.#later.tell(connection);
  }

  /** Disconnects the clients of users that were deleted or disabled, or that have lost one of their channels. */
  #dropStrangers(): void {
    const { users } = this.#commandContext;
    if (users === undefined) return;
    for (const client of [...this.#clients.values()]) {
      const isRevoked =
        rightsOf(client, users) === undefined || users.isOfRemovedPeer(client.user, client.passwordHash);
      if ((client.isLoggedIn && isRevoked) || !mayUseTopics(client.topics, client, users)) this.#disconnect(client);
    }
  }

  #disconnect(client: Client): void {
    const connection = this.#connections.get(client.id);
    if (connection !== undefined) this.close(connection, true);
  }

  #answered(reply: Reply): void {
    const replySlot = this.#inFlight.get(reply.tag);
    if (replySlot === undefined) return;

    this.#inFlight.delete(reply.tag);
    const now = this.#clock.nowMs;
    // The wait for earlier commands of the same client says nothing about the load of the store.
    const heldMs = reply.kind === 'done' ? (reply.heldMs ?? 0) : 0;
    const storeMs = Math.max(0, now - replySlot.calledMs - heldMs);
    this.#admission.leave(this.#clock.patientMs, storeMs, this.#admissionQueue.waiting);
    if (this.#admissionQueue.waiting > 0) this.#serveAtTurnEnd();
    this.#figures.inFlight = this.#inFlight.size;
    if (reply.kind === 'unknown') this.#figures.unknown++;
    replySlot.tookMs = now - replySlot.calledMs;
    replySlot.storeMs = replySlot.hasWaited ? storeMs : replySlot.storeMs + storeMs;
    if (!replySlot.hasWaited) this.#figures.onLatency?.(replySlot.waitedMs + replySlot.tookMs);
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
    for (const connection of dirty) {
      connection.flush(this.#writer);
      this.#count(connection);
      if (this.#writer.peakBytes > 2 * writerBytesMax) this.#writer = new ReplyWriter();
    }
    this.#boundReplies();
  }
}
