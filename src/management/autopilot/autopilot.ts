import { bytesOfText, leftUntil } from '../../foundation/base/index.ts';
import { type Context, component } from '../../foundation/component/index.ts';
import { adviceMs } from '../../foundation/control/index.ts';
import {
  type Fact,
  Membership,
  nameOfPeer,
  type PeerId,
  PeersWithoutData,
  type View,
} from '../../foundation/membership/index.ts';
import type { Address, Incoming, Meter, World } from '../../foundation/world/index.ts';
import type { CellDirectory, CellReport, GovernedSettings } from '../../store/cell/index.ts';
import { CellStatus, isReservedCell, ledRecordCell } from '../../store/cell/index.ts';
import { putOf, RecordClient, systemRecords } from '../../store/records/index.ts';
import { type Reply, StorePort } from '../../store/router/index.ts';
import { type Action, cellOf } from './action.ts';
import { Actuator } from './actuator.ts';
import { Consent } from './consent.ts';
import { effectOf } from './effect.ts';
import { whyNot } from './explanation.ts';
import { Governor, type Rules } from './governor.ts';
import { hourId, lineOfMinute, minuteOf } from './history/minute.ts';
import {
  cellsPerMinute,
  effectMs,
  failedRestMs,
  firstPolicyMs,
  firstTickMs,
  goesOnMs,
  managerTickMs,
  minuteMs,
  minutesKeptMs,
  notAgainMs,
  policyMs,
  returnRestMs,
  splitCeilingTimes,
  splitEffectMs,
  suspectScrubMs,
  tickMs,
} from './limits.ts';
import { decide, type Loop, type Proposal, restraintOf } from './loop.ts';
import { checkLoops, loops } from './loops/index.ts';
import { nameOfAction } from './loops/rules.ts';
import { ManagerController } from './managerController.ts';
import { type AutopilotMessage, autopilotProtocol } from './messages.ts';
import { loadHint, type PeerLoad, publishEveryMs } from './peerLoads.ts';
import type { Settings } from './policy/settings.ts';
import { Loops } from './port.ts';
import type { Protection } from './protection.ts';
import { LeaderTakeover } from './quarantine/leaderTakeover.ts';
import { QuarantineSensor } from './quarantine/quarantineSensor.ts';
import { readmit } from './quarantine/readmission.ts';
import type { Symptoms } from './quarantine/symptoms.ts';
import type { Reason } from './reasons.ts';
import { DecisionLog, type OpenDecision } from './records/decisionLog.ts';
import { RepairRecorder } from './records/repairRecorder.ts';
import { addRestriction, restrictedAs } from './records/restrictions.ts';
import { Sensors } from './sensors.ts';
import { cellIn, peerIn, type Snapshot } from './snapshot.ts';

export interface AutopilotInit {
  readonly world: World;
  readonly meter: Meter | undefined;
  /** Connects the client ports of this peer with the loops that protect it. */
  readonly protection: Protection;
  readonly symptoms: Symptoms;
  readonly self: PeerId;
  /** The feature level of the system. */
  readonly level: () => number;
  /** Whether this peer belongs to a system. Its cells do not exist before, and its loops wait. */
  readonly hasJoined: () => boolean;
  /** All known cells. */
  readonly cells: Pick<CellDirectory, 'hints' | 'cellBelow' | 'get'>;
  /** The commands that began at this peer so far. */
  readonly calls: () => number;
  /** Called with the settings that hold at this peer, after the policy was read or has changed. */
  readonly onSettings: (settings: Settings) => void;
  /** Settings from the command line of this peer. */
  readonly options: Partial<Settings>;
  /** Returns the version that created the system, if this peer knows that it had loops. */
  readonly begunBy: () => string | undefined;
}

const ports = {
  provides: { loops: Loops },
  requires: {
    network: autopilotProtocol.port,
    membership: Membership,
    status: CellStatus,
    /** The keys of users, for requests to their cells. */
    access: StorePort,
    records: StorePort,
  },
} as const;
type Ports = Context<typeof ports.provides, typeof ports.requires>;

/** Runs the loops of one peer: it senses, decides, acts, and records why. */
export const Autopilot = component('autopilot', {
  ...ports,
  setup: (context, init: AutopilotInit) => void new AutopilotPeer(context, init),
});

interface LoopCounters {
  ticks: number;
  actions: number;
  held: ReadonlyMap<Reason, number>;
}

class AutopilotPeer {
  readonly #ports: Ports;
  readonly #init: AutopilotInit;
  readonly #records: RecordClient;
  readonly #users: RecordClient;
  readonly #log: DecisionLog;
  readonly #governor: Governor;
  readonly #manager: ManagerController;
  readonly #sensors: Sensors;
  readonly #consent: Consent;
  readonly #actuator: Actuator;
  readonly #quarantine: QuarantineSensor;
  readonly #takeover: LeaderTakeover;
  readonly #counters = new Map<string, LoopCounters>();
  readonly #busyCells = new Set<string>();
  /** The kinds of actions in progress: one of each at a time. */
  readonly #underWay = new Set<string>();
  readonly #avoidedUntilMs = new Map<string, number>();
  readonly #returnsUntilMs = new Map<string, number>();
  readonly #advisedUntilMs = new Map<string, number>();
  readonly #loadBorders = new Set<string>();
  #copied: { readonly atMs: number; readonly bytes: number }[] = [];
  readonly #withoutData = new PeersWithoutData();
  #movedMs = Number.NEGATIVE_INFINITY;
  #view: View | undefined;
  #snapshot: Snapshot | undefined;
  #replicas: readonly CellReport[] = [];
  #published: PeerLoad | undefined;
  #publishedMs = Number.NEGATIVE_INFINITY;
  #keptMs = 0;
  #governed: GovernedSettings;

  constructor(context: Ports, init: AutopilotInit) {
    checkLoops(loops);
    this.#ports = context;
    this.#init = init;

    const { world, self } = init;
    const { network, membership, status, access, records } = context.requires;
    const wallMs = (): number => world.clock.wallMs();
    const recordReplies = context.ref<Reply>((reply) => this.#records.onReply(reply));
    const userReplies = context.ref<Reply>((reply) => this.#users.onReply(reply));
    this.#records = new RecordClient((call) => records.emit.call({ ...call, reply: recordReplies }));
    this.#users = new RecordClient((call) => access.emit.call({ ...call, reply: userReplies }));
    this.#log = new DecisionLog(this.#records, nameOfPeer(self), wallMs);
    this.#governor = new Governor(this.#records, init.options);
    this.#governed = governedBy(this.#governor.rules, false);
    this.#manager = new ManagerController(this.#records, self, wallMs);
    this.#sensors = new Sensors(world.clock, init.meter, init.cells, init.calls);
    this.#consent = new Consent({
      send: (to, message) => network.emit.send({ to, message }),
      after: (delayMs, run) => this.#after(delayMs, run),
      addressOf: (peer) => this.#view?.peers.find(({ id }) => id === peer)?.address,
    });
    this.#actuator = new Actuator({
      call: (command, timeoutMs, done) => this.#users.call(command, done, timeoutMs),
      findBorder: (cell, isForLoad, done) =>
        status.emit.findBorder({
          cell,
          goal: { isForLoad, ceilingBytes: this.#ceilingBytes },
          reply: context.ref(done),
        }),
      firstKeyOf: (cell) => this.#replicas.find((replica) => replica.cell === cell)?.from,
    });
    this.#takeover = new LeaderTakeover(this.#users, this.#records, this.#log);
    this.#quarantine = new QuarantineSensor({
      symptoms: init.symptoms,
      level: init.level,
      nowMs: () => world.clock.monotonicMs(),
      view: () => this.#view,
      send: (to, message) => network.emit.send({ to, message }),
    });

    membership.on.view((view) => this.#onView(view));
    membership.on.hint((fact) => this.#onHint(fact));
    network.on.received((event) => this.#receive(event));

    const repairs = new RepairRecorder(this.#log, {
      after: (delayMs, run) => this.#after(delayMs, run),
      hintOf: (cell) => init.cells.get(cell),
    });
    status.on.membersChange((change) => repairs.onProposed(change));
    context.provides.loops.on.explain(({ question, reply }) => reply.tell(this.#explain(question)));
    context.provides.loops.on.report(({ reply }) => reply.tell(this.#report()));
    context.provides.loops.on.loads(({ reply }) => reply.tell(this.#sensors.loadsIn(this.#view, this.#published)));
    context.provides.loops.on.refresh(() => this.#govern());
    context.provides.loops.on.announceStop(() => this.#quarantine.announce('stopping'));
    context.provides.loops.on.readmit(({ peer, reply }) =>
      readmit(peer, { records: this.#records, log: this.#log, wallMs }, (outcome) => reply.tell(outcome)),
    );
    context.onStart(() => this.#start());
  }

  get #ceilingBytes(): number {
    return splitCeilingTimes * this.#governor.rules.settings.cellBytesMax;
  }

  #start(): void {
    this.#every(tickMs, firstTickMs, () => this.#tick());
    this.#every(policyMs, policyMs, () => this.#govern());
    this.#governFirst();
    this.#every(managerTickMs, managerTickMs, () => this.#manager.tick(ledRecordCell(this.#replicas) !== undefined));
    this.#every(minuteMs, minuteMs, () => this.#keepMinute());
  }

  /** Calls `run` regularly. The peers of a system do so at different moments. */
  #every(periodMs: number, firstMs: number, run: () => void): void {
    const again = (): void => {
      run();
      this.#after(periodMs, again);
    };
    this.#after(firstMs * (0.5 + this.#init.world.entropy.fraction()), again);
  }

  #after(delayMs: number, run: () => void): void {
    this.#init.world.timer.after(delayMs, this.#ports.ref(run));
  }

  #onView(view: View): void {
    this.#view = view;
    const known = new Set(view.peers.map(({ id }) => id));
    this.#sensors.history.onView(view, this.#init.world.clock.monotonicMs());
    this.#init.symptoms.onView(view, this.#init.world.clock.monotonicMs(), this.#init.world.busyPeers);
    this.#withoutData.removeStrangers((peer) => known.has(peer));

    for (const topic of this.#sensors.loads.removeStrangers((peer) => known.has(peer))) {
      this.#ports.requires.membership.emit.forget({ topic });
    }
  }

  #onHint(fact: Fact): void {
    this.#sensors.loads.learn(fact, this.#init.world.clock.monotonicMs());
    this.#withoutData.learn(fact);
  }

  /** Reads the records as soon as they can be read, because the cells of this peer wait for the replica target. */
  #governFirst(): void {
    this.#after(firstPolicyMs, () => {
      if (this.#governor.isInformed) return;
      if (this.#init.hasJoined() && this.#init.cells.hints.some(isReservedCell))
        this.#govern(() => this.#governFirst());
      else this.#governFirst();
    });
  }

  /** Reads the policy. A peer that knows that this version created the system records that once. */
  #govern(done?: () => void): void {
    if (!this.#init.hasJoined()) return;

    const onRead = (isRead: boolean): void => {
      const { replicas } = this.#governor.rules.orders;
      if (isRead) this.#ports.requires.status.emit.setReplicaTarget({ replicas });
      done?.();
    };

    this.#governor.read((rules) => this.#apply(rules), onRead);
    const version = this.#init.begunBy();
    if (this.#governor.isInformed && this.#governor.rules.isInherited && version !== undefined) {
      this.#records.put(systemRecords.origin, version);
    }
  }

  #apply(rules: Rules): void {
    this.#init.onSettings(rules.settings);
    this.#governCells(rules);
  }

  #governCells(rules: Rules): void {
    const { symptoms, world } = this.#init;
    const settings = governedBy(rules, symptoms.hasSuspectDisk(world.clock.monotonicMs()));
    if (JSON.stringify(settings) === JSON.stringify(this.#governed)) return;
    this.#governed = settings;
    this.#ports.requires.status.emit.govern(settings);
  }

  #tick(): void {
    if (!this.#init.hasJoined()) return;
    this.#ports.requires.status.emit.ask({ reply: this.#ports.ref((replicas) => this.#decide(replicas)) });
  }

  #decide(replicas: readonly CellReport[]): void {
    this.#replicas = replicas;
    const own = this.#sensors.measure(replicas);
    if (own === undefined || this.#view === undefined) return;

    this.#publish(own, this.#view.peers.length);
    const holders = new Set(this.#withoutData.leaveOut(this.#view).peers);
    const peers = this.#view.peers.filter((peer) => holders.has(peer) || peer.id === this.#init.self);
    const snapshot = this.#see(own, { ...this.#view, peers }, replicas);
    this.#snapshot = snapshot;
    if (!this.#governor.isInformed) return;

    for (const loop of loops) this.#run(loop, snapshot);
    this.#takeover.tick(snapshot, replicas);
    this.#governCells(this.#governor.rules);
  }

  #see(own: PeerLoad, view: View, replicas: readonly CellReport[]): Snapshot {
    const { settings, held, isInherited, orders } = this.#governor.rules;
    const { clock } = this.#init.world;
    const nowMs = clock.monotonicMs();
    const demoted = Object.entries(orders.demoted).filter(
      ([, untilMs]) => leftUntil(untilMs, clock.wallMs(), adviceMs) > 0,
    );
    this.#copied = this.#copied.filter(({ atMs }) => nowMs - atMs < 3_600_000);

    const remembered = {
      busyCells: this.#busyCells,
      avoidedUntilMs: this.#avoidedUntilMs,
      restrictions: this.#governor.restrictions,
      returnsUntilMs: this.#returnsUntilMs,
      movedMs: this.#movedMs,
      copiedBytes: this.#copied.reduce((sum, { bytes }) => sum + bytes, 0),
      band: orders.bands[this.#init.self] ?? 1,
      isInherited: isInherited && this.#init.begunBy() === undefined,
      held,
      demoted: new Set(demoted.map(([name]) => name)),
      loadBorders: this.#loadBorders,
    };
    const quarantine = this.#quarantine.sense(view, replicas, orders.quarantines);
    const more = { manager: this.#manager.snapshot(orders), ports: this.#init.protection.take(), quarantine };
    return this.#sensors.snapshot(view, own, replicas, settings, remembered, more);
  }

  /**
   * Stores the measurements of this peer, for the dry run of a policy. With very many cells some minutes are skipped.
   */
  #keepMinute(): void {
    const atMs = this.#init.world.clock.wallMs();
    const isDue = Math.abs(atMs - this.#keptMs) >= (minuteMs * (this.#snapshot?.allCells ?? 0)) / cellsPerMinute;
    if (this.#snapshot === undefined || this.#published === undefined || !isDue) return;

    this.#keptMs = atMs;
    const record = systemRecords.loads.at(hourId(atMs) + this.#init.self);
    const value = bytesOfText(lineOfMinute(minuteOf(this.#snapshot, this.#published, atMs)));
    const expiry = { kind: 'after', afterMs: minutesKeptMs } as const;
    const begin = { ...putOf(record, ''), when: { kind: 'absent' }, expiry } as const;
    this.#records.commit([], [begin, { kind: 'append', key: record.key, value }], () => undefined);
  }

  #publish(own: PeerLoad, peers: number): void {
    const nowMs = this.#init.world.clock.monotonicMs();
    const last = this.#published;
    const isNews = last === undefined || last.copies !== own.copies || Math.abs(own.fast - last.fast) > newsShare;
    if (!isNews && nowMs - this.#publishedMs < publishEveryMs(peers) * almost) return;

    const { self } = this.#init;
    this.#published = own;
    this.#publishedMs = nowMs;
    this.#ports.requires.membership.emit.publish(loadHint(self, this.#sensors.loads.versionOf(self) + 1, own));
  }

  #run(loop: Loop, snapshot: Snapshot): void {
    const counters = this.#countersOf(loop);
    counters.ticks++;

    const restraint = restraintOf(loop, snapshot);
    if (loop.name === 'login' || loop.name === 'turns') this.#init.protection.allow(loop.name, restraint === undefined);
    if (restraint?.reason === 'off' || restraint?.reason === 'held' || this.#underWay.has(loop.does)) return;

    const { proposal, held } = decide(loop, snapshot);
    counters.held = held;
    if (proposal === undefined) return;
    if (restraint !== undefined) return this.#advise(loop, proposal);

    counters.actions++;
    this.#begin(loop, proposal, snapshot);
  }

  /** Records the action as advice. The same advice is given once a day. */
  #advise(loop: Loop, proposal: Proposal): void {
    const name = nameOfAction(proposal.action);
    const nowMs = this.#init.world.clock.monotonicMs();
    if (nowMs < (this.#advisedUntilMs.get(name) ?? 0)) return;
    remember(this.#advisedUntilMs, name, nowMs);
    this.#log.begin(loop, proposal, 'advice', () => undefined);
  }

  /** Asks the peer that takes over, if there is one, writes the record, and acts. */
  #begin(loop: Loop, proposal: Proposal, snapshot: Snapshot): void {
    const { action } = proposal;
    const cell = cellOf(action);
    this.#underWay.add(loop.does);
    if (cell !== undefined) this.#busyCells.add(cell);

    const end = (): void => {
      this.#underWay.delete(loop.does);
      if (cell !== undefined) this.#busyCells.delete(cell);
    };

    const act = (isAgreed: boolean): void => {
      if (!isAgreed) return end();
      this.#log.begin(loop, proposal, 'begun', (open) => {
        // Healing does not wait for the record, which may need the very cell that is to be healed.
        if (open === undefined && loop.axis !== 'heal') return end();
        this.#perform(loop, proposal, open, snapshot, end);
      });
    };

    if (action.kind !== 'lead' && action.kind !== 'move') return act(true);

    const load = cellIn(snapshot, action.cell)?.load.slow ?? 0;
    this.#consent.ask(action, load, peerIn(snapshot, action.to)?.load?.slow ?? 0, act);
  }

  #perform(loop: Loop, proposal: Proposal, open: OpenDecision | undefined, snapshot: Snapshot, end: () => void): void {
    const { action } = proposal;
    const { clock, log } = this.#init.world;
    const beganMs = clock.monotonicMs();
    const ended = (failure: string | undefined, at?: string): void => {
      end();
      const tookMs = Math.round(clock.monotonicMs() - beganMs);
      log.note('info', 'autopilot', () => `${nameOfAction(action)}: ${failure ?? 'done'}`);
      if (failure !== undefined) {
        remember(this.#avoidedUntilMs, nameOfAction(action), clock.monotonicMs(), failedRestMs);
        return open?.update('failed', { failure, tookMs });
      }

      open?.update('done', { tookMs });
      if (action.kind === 'delay' || action.kind === 'turns')
        remember(this.#avoidedUntilMs, nameOfAction(action), clock.monotonicMs(), goesOnMs);
      if (action.kind === 'split' && action.for === 'load' && at !== undefined) this.#loadBorders.add(at);

      if (action.kind === 'move') {
        this.#movedMs = clock.monotonicMs();
        this.#copied.push({ atMs: beganMs, bytes: cellIn(snapshot, action.cell)?.bytes ?? 0 });
        this.#restrict({ ...action, from: action.to, to: action.from }, snapshot, returnRestMs);
      }

      if (open !== undefined && (action.kind === 'lead' || action.kind === 'split'))
        this.#after(action.kind === 'split' ? splitEffectMs : effectMs, () =>
          this.#evaluate(loop, proposal, snapshot, open, at),
        );
    };

    if (['copies', 'damp', 'quarantine', 'readmit'].includes(action.kind)) {
      this.#manager.perform(action, (failure) => {
        ended(failure);
        this.#govern();
      });
    } else this.#actuator.perform(action, ended);
  }

  /**
   * Records the effect of an action. A useless one is not repeated for a day, and a useless split is undone, because
   * two cells cost more than one. `before`: the snapshot on which it was decided. `at`: the border that a split
   * created.
   */
  #evaluate(loop: Loop, proposal: Proposal, before: Snapshot, open: OpenDecision, at: string | undefined): void {
    const effect = effectOf(loop, proposal, this.#snapshot ?? before);
    if (effect === undefined) return;

    open.update(effect.state, { after: effect.after });
    if (!effect.isUseless) return;

    const { action } = proposal;
    this.#restrict(action, before, notAgainMs);
    if (action.kind === 'split' && at !== undefined) this.#undoSplit(action.cell, at, effect.after['own'] ?? 0);
  }

  /** Keeps all peers from taking this action with the keys that its cell had in the snapshot. */
  #restrict(action: Action, snapshot: Snapshot, forMs: number): void {
    const { from, to } = cellIn(snapshot, cellOf(action) ?? '')!;
    const wallMs = this.#init.world.clock.wallMs();
    addRestriction(this.#records, { action: restrictedAs(action), from, to, untilMs: wallMs + forMs }, wallMs);
  }

  #undoSplit(into: string, at: string, load: number): void {
    const upper = this.#replicas.find(({ from, role }) => from === at && role === 'leader');
    if (upper === undefined) return;

    const action = { kind: 'merge', cell: upper.cell, into } as const;
    const proposal = { action, evidence: { bytes: upper.bytes, load }, expected: {} };
    this.#log.begin({ name: 'split', axis: 'tune' }, proposal, 'begun', (open) => {
      this.#actuator.perform(action, (failure) =>
        failure === undefined ? open?.update('done') : open?.update('failed', { failure }),
      );
    });
  }

  #receive({ from, message }: Incoming<AutopilotMessage>): void {
    switch (message.kind) {
      case 'ask':
        if (this.#consent.onAsk(from, message, this.#snapshot) && message.what === 'lead') this.#expect(from, message);
        return;
      case 'answer':
        return this.#consent.onAnswer(message);
      case 'notice':
        return this.#quarantine.onNotice(from, message);
    }
  }

  /** This peer is about to lead a cell of another one. */
  #expect(from: Address, { cell, load }: Extract<AutopilotMessage, { kind: 'ask' }>): void {
    this.#sensors.loadHistory.expect(cell, load);
    const giver = this.#view?.peers.find(({ address }) => address === from)?.id;
    if (giver === undefined) return;
    const giveBack = { kind: 'lead', cell, from: this.#init.self, to: giver };
    remember(this.#returnsUntilMs, nameOfAction(giveBack), this.#init.world.clock.monotonicMs(), returnRestMs);
  }

  #explain(question: Parameters<typeof whyNot>[0]): readonly string[] {
    if (this.#snapshot === undefined) return ['The loops of this peer have not run yet. Ask again in 20 s.'];
    return whyNot(question, this.#snapshot);
  }

  #report() {
    return loops.map((loop) => {
      const { ticks, actions, held } = this.#countersOf(loop);
      const { name, axis, senses, goal } = loop;
      const restraint = this.#snapshot === undefined ? undefined : restraintOf(loop, this.#snapshot);
      return {
        name,
        axis,
        senses,
        goal,
        restraint: restraint?.reason ?? '',
        looks: ticks,
        actions,
        held: Object.fromEntries(held),
      };
    });
  }

  #countersOf({ name }: Loop): LoopCounters {
    const known = this.#counters.get(name) ?? { ticks: 0, actions: 0, held: new Map() };
    this.#counters.set(name, known);
    return known;
  }
}

/** The settings of cells in the rules. A peer starts with those of its options. */
function governedBy({ settings: { memberDeadMs, scrubEveryMs } }: Rules, hasSuspectDisk: boolean): GovernedSettings {
  if (!Number.isFinite(scrubEveryMs)) return { memberDeadMs, scrubEveryMs: undefined };

  return { memberDeadMs, scrubEveryMs: hasSuspectDisk ? Math.min(scrubEveryMs, suspectScrubMs) : scrubEveryMs };
}

/** A load that changed by this share of a core is published at once. */
const newsShare = 0.1;
/** Ticks and publications have about the same period, so one that is due a moment later is made now. */
const almost = 0.8;

/** Stores an entry with its expiry, by default a day, and removes expired ones. */
function remember(names: Map<string, number>, name: string, nowMs: number, forMs = notAgainMs): void {
  for (const [one, untilMs] of names) if (untilMs < nowMs) names.delete(one);
  names.set(name, nowMs + forMs);
}
