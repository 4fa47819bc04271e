import { assert, encode, encodeTransient, fullRange, parse, varint } from '../../foundation/base/index.ts';
import { type Context, component, type Ref } from '../../foundation/component/index.ts';
import {
  type Fact,
  Membership,
  type PeerId,
  PeersWithoutData,
  reachBegin,
  type View,
} from '../../foundation/membership/index.ts';
import { type Address, Durability, type Incoming, Links, type World } from '../../foundation/world/index.ts';
import { accessProtocol, type RequestMessage, splitMessage } from '../command/index.ts';
import { layoutIn, RowSlots, type ScriptRunner, type StateRanges, slotA, slotB, slotKey } from '../state/index.ts';
import { SnapshotLimiter } from './catchUp/snapshotLimiter.ts';
import { type CellConfig, isMember, type Member } from './cellConfig.ts';
import { type CellHint, cellHint, cellTopicPrefix } from './cellHint.ts';
import { type CellMessage, cellProtocol, type MessageOf } from './cellMessages.ts';
import { CellStatus } from './cellStatus.ts';
import { HeartbeatRounds } from './consensus/heartbeatRounds.ts';
import { FeatureLevels, type FeatureLevelsHost } from './featureLevels.ts';
import {
  type CheckpointRow,
  checkpointKey,
  checkpointRow,
  checkpointsIn,
  emptyCheckpoint,
  journalRecord,
  originLevelKey,
} from './journalRecords.ts';
import { historiesBytesMax, historyTrimMs, startupRouteMs, tickMs, unsyncedBytesMax } from './limits.ts';
import { LivePolicy, policyAttributes } from './livePolicy.ts';
import { recoverFromQuorumLoss } from './placement/quorumLossRecovery.ts';
import { ReplicaTarget } from './placement/replicaTarget.ts';
import { SpareCopies } from './placement/spareCopies.ts';
import { Replica } from './replica.ts';
import type { CellPolicy, LocalReplica, MakeState, ReplicaContext, SplitOffCell } from './replicaContext.ts';
import { HeldResults } from './requests/heldResults.ts';
import type { LocalReads } from './requests/localReads.ts';
import { ReadTime } from './requests/readTime.ts';
import { notLeaderReply } from './requests/redirect.ts';
import { RedirectHints } from './requests/redirectHints.ts';
import { startupRoute } from './requests/startupRoute.ts';
import { LocalReplicas } from './splitMerge/localReplicas.ts';
import { DiskQueue } from './storage/diskQueue.ts';
import { positionIn, syncedEnd, trimmedKey, trimPositionKey } from './storage/journalTrim.ts';
import { PinnedSnapshots } from './storage/pinnedSnapshot.ts';
import { TickPacer } from './tickPacer.ts';

interface CellsInit {
  readonly world: World;
  readonly self: { readonly id: PeerId; readonly address: Address };
  /** False: this peer holds no replicas and ignores invitations. */
  readonly holds: boolean;
  /**
   * Set where this peer starts a new system: if its folder holds no cell, it creates the first one, which covers all
   * keys and has these members.
   */
  readonly genesis: readonly Member[] | undefined;
  readonly makeState: MakeState;
  readonly scripts?: ScriptRunner;
  readonly stateRanges: StateRanges;
  readonly policy: CellPolicy;
  /** Reads that the replicas of this peer answer directly. */
  readonly localReads: LocalReads;
  /** The highest feature level that this program uses, and how the folder is marked for it. */
  readonly levels: Omit<FeatureLevelsHost, 'publish'>;
}

const ports = {
  provides: { status: CellStatus },
  requires: {
    network: cellProtocol.port,
    links: Links,
    access: accessProtocol.port,
    durability: Durability,
    membership: Membership,
  },
} as const;
type Ports = Context<typeof ports.provides, typeof ports.requires>;

/** Hosts the replicas of one peer: their messages, journal, heartbeats and timers. */
export const Cells = component('cells', {
  ...ports,
  attributes: policyAttributes,
  setup: (context, init: CellsInit) => {
    const policy = new LivePolicy(context.attributes, init.policy);
    context.provides.status.on.govern((settings) => policy.govern(settings));
    new CellHost(context, { ...init, policy });
  },
});

class CellHost {
  readonly #ports: Ports;
  readonly #init: CellsInit;
  readonly #world: World;
  readonly #replicas = new Map<string, Replica>();
  /** Cells whose replica here was removed, each with the highest epoch in which it may have voted. */
  readonly #gone = new Map<string, number>();
  readonly #disk = new DiskQueue();
  readonly #snapshotLimiter = new SnapshotLimiter();
  readonly #spareCopies = new SpareCopies();
  readonly #replicaTarget: ReplicaTarget;
  readonly #readTime: ReadTime;
  readonly #levels: FeatureLevels;
  readonly #redirectHints: RedirectHints;
  readonly #pinnedSnapshots: PinnedSnapshots;
  readonly #heartbeatRounds: HeartbeatRounds;
  readonly #neighbours: LocalReplicas;
  readonly #withoutData = new PeersWithoutData();
  #view: View | undefined;
  /** The peers that can hold cells; computed on first use. */
  #holders: View | undefined;
  #addresses = new Map<PeerId, Address>();
  /** Set while this peer prepares to stop. The reply is sent when it leads no cell any more. */
  #standsDown: { readonly reply: Ref<boolean>; readonly hasLed: boolean } | undefined;
  #isDiskFull = false;
  #hasVacated = false;
  #isUnreadable = false;
  /**
   * The first cell is being written to disk. Invitations from other members, which may be faster, are ignored until
   * then.
   */
  #isBeginning = false;
  #trimmedTo = 0;
  #trimmedMs = 0;
  /** When to route to the copies whose leaders are still unknown; infinite afterwards. */
  #startupRoutesAtMs = Infinity;
  readonly #heldResults: HeldResults;
  readonly #tickRef: Ref<void>;

  constructor(context: Ports, init: CellsInit) {
    this.#ports = context;
    this.#init = init;
    this.#world = init.world;
    this.#replicaTarget = new ReplicaTarget(init.world.clock, init.policy.replicas);
    this.#heldResults = new HeldResults(init.world);
    this.#readTime = new ReadTime(init.world.clock, (run) => context.atTurnEnd(run));
    this.#redirectHints = new RedirectHints(init.world.clock, (to, message) =>
      context.requires.access.emit.send({ to, message }),
    );
    this.#levels = new FeatureLevels({
      ...init.levels,
      publish: (fact) => context.requires.membership.emit.publish(fact),
    });
    this.#pinnedSnapshots = new PinnedSnapshots(init.world);
    this.#neighbours = new LocalReplicas(this.#replicas);
    this.#heartbeatRounds = new HeartbeatRounds(init.world, this.#replicas, {
      self: init.self.id,
      addressOf: (member) => this.#addressOf(member),
      send: (to, message) => context.requires.network.emit.send({ to, message }),
    });
    this.#tickRef = context.ref(() => this.#tick());

    const { network, links, access, durability, membership } = context.requires;
    links.on.busy((event) => this.#heartbeatRounds.onBusy(event));
    network.on.received((event) => this.#receive(event));
    access.on.received(({ from, message }) => this.#onAccess(from, message));
    durability.on.durable(({ upTo }) => this.#disk.durable(upTo));
    durability.on.committed(({ ticket }) => this.#disk.committed(ticket));
    durability.on.full(() => this.#setDiskFull(true));
    durability.on.resumed(() => this.#setDiskFull(false));
    membership.on.view((view) => this.#onView(view));
    membership.on.hint((fact) => this.#onHint(fact));
    this.#serveStatus();
    init.localReads.serve((cell) => this.#replicas.get(cell)?.requestHandler);
    context.onStart(() => this.#start());
    context.onStop(() => this.#close());
  }

  /** Reports on the cells, and requests to them. */
  #serveStatus(): void {
    const { status } = this.#ports.provides;
    status.on.ask(({ reply }) => reply.tell([...this.#replicas.values()].map((replica) => replica.report())));
    status.on.setReplicaTarget((target) => {
      this.#replicaTarget.set(target.replicas);
      status.emit.replicaTarget(target);
    });

    status.on.pin(({ cell, pause, reply }) =>
      this.#pinnedSnapshots.pinnedSnapshot(this.#replicas.get(cell), pause, (told) => reply.tell(told)),
    );
    status.on.endPause(({ pause, reply }) => reply.tell(this.#pinnedSnapshots.endPause(pause)));
    status.on.rescue(({ cell, consent, reply }) => {
      const known = { view: this.#view, cells: this.#neighbours.cellDirectory.hints };
      reply.tell(recoverFromQuorumLoss(this.#replicas.get(cell), this.#init.self, known, consent));
    });

    status.on.findBorder(({ cell, goal, reply }) => {
      const replica = this.#replicas.get(cell);
      if (replica === undefined) reply.tell({ reason: 'notLeading' });
      else replica.findBorder(goal, (found) => reply.tell(found));
    });

    status.on.standDown(({ reply }) => {
      this.#standsDown = { reply, hasLed: [...this.#replicas.values()].some(({ isLeading }) => isLeading) };
      for (const replica of this.#replicas.values()) replica.standDown();
      this.#hasStoodDown();
    });

    status.on.setDrained(({ isDrained }) => {
      for (const replica of this.#replicas.values()) replica.setDrained(isDrained);
    });
  }

  #close(): void {
    this.#init.localReads.serve();
    for (const replica of this.#replicas.values()) replica.applier.close();
    this.#pinnedSnapshots.close();
  }

  /** Restores the replicas from the folder, or starts a new system. */
  #start(): void {
    const { records, damagedUpTo } = this.#world.storage.recover();
    const checkpoints = checkpointsIn(this.#world.storage);
    if (checkpoints === undefined) {
      const reason = 'the list of cells in this folder is damaged: wipe the folder and start this peer as a new one';
      // The listeners are not connected yet, so the event waits for the end of the turn.
      this.#isUnreadable = true;
      return this.#ports.atTurnEnd(() => this.#ports.provides.status.emit.failed({ reason }));
    }

    for (const row of checkpoints) {
      if (row === 'unknown') continue;
      if (row.status === 'gone') this.#gone.set(row.config.cell, row.votesAbove);
      else this.#restoreReplica(row);
    }

    const isSound = damagedUpTo <= this.#trimmedBefore() && this.#replay(records);
    for (const { applier } of this.#replicas.values()) {
      applier.begin(!isSound);
      applier.checkpointer.rest();
    }

    const { genesis } = this.#init;
    if (genesis !== undefined && checkpoints.length === 0 && records.length === 0) this.#begin(genesis);
    if (this.#replicas.size > 0) this.#startupRoutesAtMs = this.#world.clock.monotonicMs() + startupRouteMs;
    this.#tick();
  }

  /**
   * If the row that names the slot is damaged, the state cannot be found and is fetched from the others, like any
   * damaged state.
   */
  #restoreReplica(row: CheckpointRow): void {
    const slot = this.#world.storage.get(slotKey(row.config.cell));
    const slotLayout = slot === 'damaged' ? undefined : layoutIn(slot);
    if (slotLayout === undefined) this.#host({ ...row, status: 'damaged' });
    // Others wait for a starting peer, so the state loads in a hurry.
    else this.#host(row, slotLayout).applier.state.hurry(true);
  }

  /**
   * The journal position up to which no replica needed records at the last trim. The disk frees space in pieces, so
   * older records may still exist. Damage among them does not matter.
   */
  #trimmedBefore(): number {
    return positionIn(this.#world.storage.get(trimmedKey));
  }

  /** Replays the journal. False if a record is missing or damaged. */
  #replay(records: readonly { readonly position: number; readonly bytes: Uint8Array }[]): boolean {
    const { storage } = this.#world;
    const needless = new Map(
      [...this.#replicas.keys()].map((cell) => [cell, positionIn(storage.get(trimPositionKey(cell)))]),
    );

    // Synced records are lost. New records would reuse their positions and be mistaken for them.
    if (Math.max(0, ...needless.values()) > storage.end) return false;

    for (const { position, bytes } of records) {
      const record = parse(journalRecord, bytes);
      if (!record.ok) return false;
      const { cell } = record.value;
      const replica = position > (needless.get(cell) ?? 0) ? this.#replicas.get(cell) : undefined;
      if (replica !== undefined && !replica.applier.replay(record.value, position)) return false;
    }

    return true;
  }

  /**
   * Creates the first cell, which covers all keys, and writes it to disk before anything else. The other members start
   * with the same configuration.
   */
  #begin(members: readonly Member[]): void {
    const config: CellConfig = { cell: '1', epoch: 1, ...fullRange, members, degrees: [] };
    const row: CheckpointRow = { ...emptyCheckpoint(config, 0), status: 'whole' };
    const rows = [
      { key: checkpointKey(config.cell), value: encode(checkpointRow, row) },
      { key: originLevelKey, value: encode(varint, this.#init.levels.own) },
    ];
    const ticket = this.#world.storage.commit({ clear: [], rows });
    this.#isBeginning = true;

    this.#disk.whenCommitted(ticket, () => {
      this.#isBeginning = false;
      reachBegin(this.#world.log, 'begin/4 its cell is on the disk');
      this.#host(row).applier.begin(false);
    });
  }

  #startSplitOff({ checkpoint, slot, leads, timeMs, version, past }: SplitOffCell, parent: Replica): void {
    const replica = this.#host(checkpoint, slot);
    const { state } = replica.applier;
    const goesOn = state.timeMs >= timeMs && state.version >= version;
    assert(
      state.isDamaged || goesOn,
      'CELL-13: a new cell does not continue from the log time of the cell that was split',
    );
    state.history = past;
    state.loadSampler.scriptSpans.inherit(parent.applier.state.loadSampler.scriptSpans);
    replica.applier.begin(false);
    if (leads) replica.campaignAfterSplit();
  }

  #host(row: CheckpointRow, slot = slotA): Replica {
    assert(!this.#replicas.has(row.config.cell), 'CELL-14: a peer holds a cell twice');
    assert(this.#neighbours.overlapsNone(row.config), 'CELL-14: two cells of one peer hold the same keys');

    const { cell, from, to } = row.config;
    const rowSlots = new RowSlots(this.#world.storage, slot, () => this.#replicas.size);
    const replica: Replica = new Replica(
      this.#contextFor(() => replica, rowSlots),
      row,
      this.#init.makeState(cell, { from, to }, rowSlots, this.#init.scripts),
      new TickPacer(this.#replicas.size),
    );
    this.#replicas.set(cell, replica);
    return replica;
  }

  #contextFor(replica: () => Replica, rowSlots: RowSlots): ReplicaContext {
    const { network } = this.#ports.requires;
    const { world, self, policy, stateRanges } = this.#init;
    const hosting = this;

    // Existing records may belong to this cell. Its first checkpoint says from where on they count.
    let journaledUpTo = world.storage.end + 1;
    return {
      self: self.id,
      address: self.address,
      world,
      policy,
      stateRanges,
      rowSlots,
      snapshotLimiter: this.#snapshotLimiter,
      spareCopies: this.#spareCopies,
      replicaTarget: this.#replicaTarget,
      readTime: this.#readTime,
      levels: this.#levels,
      nowMs: () => world.clock.monotonicMs(),
      commonLevel: () => this.#commonLevel(),
      get takesNoEntries() {
        return hosting.#isDiskFull || hosting.#isDiskBehind;
      },
      get takesNoWrites() {
        return this.takesNoEntries || this.isDiskFull;
      },
      get isDiskFull() {
        return hosting.#isDiskFull || world.storage.isOnReserve === true;
      },
      addressOf: (member) => this.#addressOf(member),
      send: (to, message) => network.emit.send({ to: this.#addressOf(to), message }),
      reply: (to, message) => network.emit.send({ to, message }),
      answer: (to, message) => this.#answer(to, message),
      append: (record) => {
        journaledUpTo = world.storage.append(encodeTransient(journalRecord, record));
        return journaledUpTo;
      },
      get journaledUpTo() {
        return journaledUpTo;
      },
      whenDurable: (position, then) => this.#disk.whenDurable(position, then),
      whenCommitted: (ticket, then) => this.#disk.whenCommitted(ticket, then),
      flushLater: this.#flusherOf(replica),
      publish: (fact, version) => this.#publish(fact, version),
      noteMembersChange: (change) => this.#ports.provides.status.emit.membersChange(change),
      view: () => this.#viewOfHolders(),
      votesAbove: (cell) => this.#gone.get(cell) ?? 0,
      startSplitOff: (splitOffCell) => this.#startSplitOff(splitOffCell, replica()),
      removeReplica: (epoch) => this.#removeReplica(replica(), epoch),
      isRemovingMuch: () => this.#neighbours.isRemovingMuch,
      neighbour: (cell) => this.#replicas.get(cell),
      cellBelow: (key) => this.#neighbours.cellDirectory.cellBelow(key),
      hintOf: (cell) => this.#neighbours.cellDirectory.get(cell),
      slotFor: (config) => this.#neighbours.slotFor(replica(), config),
      isReplaced: (config) => this.#neighbours.isReplaced(replica(), config),
      replacedBy: (config) => this.#neighbours.replacedBy(replica(), config),
      absorbed: (gone) => this.#removeReplica(gone, gone.config.epoch),
      trimJournal: () => this.#trim(),
    };
  }

  /** Calls `flush` of a replica at the end of the turn, however often it is requested. */
  #flusherOf(replica: () => Replica): () => void {
    let willFlush = false;
    return () => {
      if (willFlush) return;
      willFlush = true;
      this.#ports.atTurnEnd(() => {
        willFlush = false;
        replica().flush();
        if (this.#standsDown !== undefined) this.#hasStoodDown();
      });
    };
  }

  #commonLevel(): number {
    return this.#view === undefined ? 0 : this.#levels.common(this.#view, this.#neighbours.cellDirectory.hints);
  }

  #answer(to: Address, message: RequestMessage): void {
    const pieces = splitMessage(this.#heldResults.shorten(message));
    for (const piece of pieces) this.#ports.requires.access.emit.send({ to, message: piece });
    this.#redirectHints.answered(to, message);
  }

  #publish(fact: CellHint, version: number): void {
    const bytes = encode(cellHint, fact);
    this.#ports.requires.membership.emit.publish({ topic: cellTopicPrefix + fact.cell, version, bytes });
    this.#redirectHints.published(fact.cell, version, bytes);
  }

  /**
   * The disk is full or hangs. Messages that would add to the queue in memory are dropped; their senders repeat them.
   */
  get #isDiskBehind(): boolean {
    return this.#world.storage.waitingBytes > unsyncedBytesMax;
  }

  #receive({ from, message }: Incoming<CellMessage>): void {
    // This peer may now have the address of a member that is gone. A message that it sent to that member then comes
    // back to it, and must not count as that member's answer.
    const isEcho = message.from === this.#init.self.id && message.kind !== 'merge' && message.kind !== 'settled';
    if (isEcho || this.#isUnreadable) return;

    const brings = message.kind === 'accept' || message.kind === 'sync' || message.kind === 'chosen';
    if ((brings && this.#isDiskBehind) || !this.#levels.admits(message)) return;

    switch (message.kind) {
      case 'ping':
        return this.#heartbeatRounds.onPing(from, message);
      case 'pong':
        return this.#heartbeatRounds.onPong(from, message);
      case 'invite':
        if (this.#init.holds && !this.#replicas.has(message.cell) && !this.#isBeginning) this.#onInvite(message);
        break;
      case 'merge':
        this.#onStray(from, message);
        break;
    }

    this.#replicas.get(message.cell)?.receive(from, message);
  }

  /**
   * Another peer holds a copy of a cell that was merged into another one. If that one is led here, the copy may be
   * deleted.
   */
  #onStray(from: Address, message: MessageOf<'merge'>): void {
    const { cell, part } = message;
    const absorber = part.kind === 'orphan' ? this.#neighbours.absorberOf(message, part.key) : undefined;
    if (absorber === undefined) return;
    const settled = { kind: 'settled', cell, epoch: absorber.epoch, from: this.#init.self.id } as const;
    this.#ports.requires.network.emit.send({ to: from, message: settled });
  }

  /** Another member asks this peer to hold a copy. Nothing is written until the state arrives, in the second slot. */
  #onInvite({ config: wanted }: MessageOf<'invite'>): void {
    const votesAbove = this.#gone.get(wanted.cell) ?? 0;
    // A member that deleted its copy in that epoch has no vote in it any more. A new copy would only block the cell
    // that absorbed this one.
    if (wanted.epoch <= votesAbove && isMember(wanted, this.#init.self.id)) return;

    const config = this.#neighbours.placeFor(wanted);
    // The cell from which this one was split off may still hold the keys here. Once it has applied the split or is
    // removed, there is room.
    if (config === undefined) return this.#neighbours.onBlockedInvite(wanted);

    const row = emptyCheckpoint(config, votesAbove);
    this.#host(row, slotB).applier.begin(false);
  }

  #onAccess(from: Address, message: RequestMessage): void {
    if (message.kind === 'fetchPart') return this.#answer(from, this.#heldResults.partFor(message));

    const replica = this.#replicas.get(message.cell);
    if (replica !== undefined) return replica.onRequest(from, message);
    const answer = notLeaderReply(message, '');
    if (answer !== undefined) this.#ports.requires.access.emit.send({ to: from, message: answer });
  }

  #onHint(fact: Fact): void {
    this.#neighbours.onHint(fact);
    this.#levels.onHint(fact);
    this.#withoutData.learn(fact);
    this.#holders = undefined;
  }

  #viewOfHolders(): View | undefined {
    this.#holders ??= this.#view && this.#withoutData.leaveOut(this.#view);
    return this.#holders;
  }

  #onView(view: View): void {
    this.#view = view;
    this.#holders = undefined;
    this.#addresses = new Map(view.peers.map(({ id, address }) => [id, address]));

    const isKnown = (id: PeerId): boolean => this.#addresses.has(id);
    this.#withoutData.removeStrangers(isKnown);
    this.#levels.removeStrangers(isKnown);
    for (const replica of this.#replicas.values()) replica.wake();
  }

  #tick(): void {
    this.#world.timer.after(tickMs, this.#tickRef);
    this.#heartbeatRounds.tick();
    for (const replica of this.#replicas.values()) replica.tick();
    this.#notifyVacated();
    this.#pinnedSnapshots.tick();
    this.#heldResults.tick();
    this.#trimHistories();
    if (this.#world.clock.monotonicMs() >= this.#startupRoutesAtMs) this.#sendStartupRoutes();
  }

  #sendStartupRoutes(): void {
    this.#startupRoutesAtMs = Infinity;
    const { self } = this.#init;
    for (const { config } of this.#replicas.values()) {
      if (this.#neighbours.cellDirectory.get(config.cell) !== undefined) continue;
      const message = startupRoute(config, self, (member) => this.#addressOf(member));
      this.#ports.requires.access.emit.send({ to: self.address, message });
    }
  }

  #trimHistories(): void {
    const now = this.#world.clock.monotonicMs();
    if (now - this.#trimmedMs < historyTrimMs) return;
    this.#trimmedMs = now;
    for (const { applier } of this.#replicas.values())
      applier.state.history.trim(historiesBytesMax / this.#replicas.size);
  }

  #addressOf({ id, address }: Member): Address {
    return this.#addresses.get(id) ?? address;
  }

  #setDiskFull(isFull: boolean): void {
    if (this.#isDiskFull === isFull) return;
    this.#isDiskFull = isFull;
    const text = isFull ? 'the disk is full: nothing new is taken until there is room' : 'the disk has room again';
    this.#world.log.note(isFull ? 'error' : 'info', 'cells', () => text);
    for (const replica of this.#replicas.values()) replica.onDiskState();
  }

  #removeReplica({ config }: LocalReplica, epoch: number): void {
    this.#gone.set(config.cell, epoch);
    this.#replicas.delete(config.cell);
    this.#trim();
  }

  #hasStoodDown(): void {
    const isDone = [...this.#replicas.values()].every(({ hasStoodDown }) => hasStoodDown);
    if (!isDone || this.#standsDown === undefined) return;
    const { reply, hasLed } = this.#standsDown;
    this.#standsDown = undefined;
    reply.tell(hasLed);
  }

  /** All cells share one journal. Removes the records that none of them needs. */
  #trim(): void {
    let upTo = syncedEnd(this.#world.storage);
    for (const { applier } of this.#replicas.values()) upTo = Math.min(upTo, applier.checkpointer.trimmable);
    if (upTo <= this.#trimmedTo) return;

    this.#trimmedTo = upTo;
    this.#world.storage.trim(upTo);

    const rows = [{ key: trimmedKey, value: encode(varint, upTo) }];
    this.#world.storage.commit({ clear: [], rows });
  }

  #notifyVacated(): void {
    const self = this.#view?.peers.find(({ id }) => id === this.#init.self.id);
    const hasGone = self?.status === 'leaving' && this.#replicas.size === 0;
    if (hasGone && !this.#hasVacated) this.#ports.provides.status.emit.vacated();
    this.#hasVacated = hasGone;
  }
}
