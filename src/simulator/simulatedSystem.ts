import type { Runner } from '../apps/hosting/index.ts';
import { type Bytes, intersection, prefixRange, type Range, userEnd } from '../foundation/base/index.ts';
import { component, type Ref } from '../foundation/component/index.ts';
import { featureLevel, nameOfPeer } from '../foundation/membership/index.ts';
import type { Platform } from '../foundation/world/index.ts';
import { type PeerRun, type SimulatedHost, Universe } from '../foundation/world/simulated/index.ts';
import type { GivenSettings, Question, Settings } from '../management/autopilot/index.ts';
import { PeerComponent, type PeerState } from '../peer/index.ts';
import { type AdmissionPolicy, Figures } from '../redis/gateway/index.ts';
import { type CellReport, isReservedCell, type Locality, sharedDomains } from '../store/cell/index.ts';
import type { Command } from '../store/command/index.ts';
import { putOf, systemRecords } from '../store/records/index.ts';
import { EventualFigures, type Reply } from '../store/router/index.ts';
import { type ChangeLog, makeState, type RowReader, type ScriptRunner } from '../store/state/index.ts';
import { viewDisagreements } from './checks/viewAgreement.ts';
import { Coverage } from './coverage.ts';
import { DiskDamageLimit } from './faults/diskDamageLimit.ts';
import type { FaultTarget } from './faults/nemesis.ts';
import {
  checkpointBytes,
  memberDeadMs,
  observeEveryMs,
  peersMost,
  policyMsMax,
  redirectMs,
  standDownMsMax,
  usualCosts,
} from './limits.ts';
import { AppliedLog, charged, observed } from './observedState.ts';
import type { RunOptions } from './run.ts';
import type { Subject } from './workloads/actor.ts';
import { type Ask, type AskWay, EmbeddedClient } from './workloads/embeddedClient.ts';

/** The costs of one command: executing it, and applying one that another peer has executed. */
export interface Costs {
  readonly readMs: number;
  readonly writeMs: number;
}

export interface SubjectOptions extends Pick<RunOptions, 'trace' | 'until' | 'releasedLevel' | 'onApplied'> {
  /** Returns the change log of a peer that starts. */
  readonly openChangeLog?: (() => ChangeLog) | undefined;
  readonly seed: number;
  readonly peers: number;
  readonly reads: 'lease' | 'quorum';
  /** Zone and host of each peer, by the order in which peers are added. Default: all peers share one locality. */
  readonly localities?: ((peer: number) => Locality) | undefined;
  /** Time after which a dead member is replaced. */
  readonly memberDeadMs?: number | undefined;
  /** The costs of commands and messages for their peers, in milliseconds. Default: as measured on real peers. */
  readonly costs?: Partial<Costs> | undefined;
  readonly loops?: Partial<Settings> | undefined;
  /** Interval at which leaders compare the rows of their members. */
  readonly scrubEveryMs?: number | undefined;
  /** Interval at which the checks get the reports of the peers. */
  readonly observeEveryMs?: number;
  readonly admission?: AdmissionPolicy;
  /** Peers that start before this time run the program of the first release. Later starts may get the new program. */
  readonly upgradesFromMs?: number | undefined;
  /** All peers get the same list of addresses and found the system together. The caller starts them. */
  readonly beginsTogether?: boolean | undefined;
  /** Runs the applications of the peers. Default: there are none. */
  readonly machines?: AppMachines | undefined;
  /** Gets the encoded result of each read that a replica answers at once. */
  readonly onRead?: (result: Bytes) => void;
}

/** The machines of the peers, as their applications see them. */
export interface AppMachines {
  /** A peer starts on a machine, where nothing runs. */
  begin(host: SimulatedHost): Runner;
  /** The peer has ended, and everything that it ran. */
  end(host: SimulatedHost): void;
}

interface Resident {
  readonly host: SimulatedHost;
  /** False for a peer without data, which only sends requests. It runs the new program. */
  readonly holds: boolean;
  ask?: Ref<Ask> | undefined;
  /** Reaches the system's own records. */
  askRecords?: Ref<Ask> | undefined;
  report?: Ref<(state: PeerState) => void> | undefined;
  explain?: Ref<{ readonly question: Question; readonly done: (lines: readonly string[]) => void }> | undefined;
  leave?: Ref<void> | undefined;
  standDown?: Ref<(hasLed: boolean) => void> | undefined;
  state?: PeerState | undefined;
  hasLeft: boolean;
  isLeaving: boolean;
  /** The feature level of its program. */
  level: number;
  /** The incarnation of the last peer that ran the new program here. */
  upgradedId: string;
  /** Counters of its current generation. */
  eventual: EventualFigures;
  readonly open: Set<(reply: 'lost') => void>;
}

/** The last report of one peer. */
export interface PeerObservation {
  readonly host: SimulatedHost;
  readonly hasLeft: boolean;
  readonly view: PeerState['view'];
  /** The role of its replica, if that is in service. */
  readonly role: 'leader' | 'follower' | undefined;
  readonly cellsKnown: number;
}

/** A simulated system of peers. Clients send commands to it, the nemesis injects faults, and checks read its state. */
export class SimulatedSystem implements Subject, FaultTarget {
  readonly universe: Universe;
  readonly log: AppliedLog;
  readonly coverage = new Coverage();
  /** Final errors that peers reported. Each one is a violation. */
  readonly refusals: string[] = [];
  readonly #options: SubjectOptions;
  readonly #residents: Resident[] = [];
  readonly diskDamageLimit = new DiskDamageLimit(() => this.isWhole());

  constructor(options: SubjectOptions) {
    this.#options = options;
    this.log = new AppliedLog(options.onApplied);
    this.universe = new Universe({ seed: options.seed, trace: options.trace, until: options.until });
    for (let i = 0; i < options.peers; i++) {
      const { host } = this.#add();
      if (options.beginsTogether !== true) host.start();
    }

    this.#observeAgain();
  }

  get nowMs(): number {
    return this.universe.nowMs;
  }

  get hosts(): readonly SimulatedHost[] {
    return this.#residents.filter(({ hasLeft }) => !hasLeft).map(({ host }) => host);
  }

  after(delayMs: number, run: () => void): void {
    this.universe.after(delayMs, run);
  }

  note(who: string, kind: string, text: () => string): void {
    this.universe.note(who, kind, text);
  }

  ask(
    command: Command,
    timeoutMs: number,
    done: (reply: Reply | 'lost') => void,
    via?: string,
    how: AskWay = {},
  ): string | undefined {
    const ready = this.#residents.filter(({ host, ask }) => host.isRunning && ask !== undefined);
    if (ready.length === 0) return undefined;
    const resident = ready.find(({ host }) => host.name === via) ?? this.universe.random.pick(ready);
    resident.ask!.tell({ command, timeoutMs, how, done: tracked(resident, done) });
    return resident.host.name;
  }

  /** Sends a command about the system's own records by a peer. False if that does not run. */
  askRecords(via: string, command: Command, timeoutMs: number, done: (reply: Reply | 'lost') => void): boolean {
    const resident = this.#residents.find(({ host, askRecords }) => host.name === via && host.isRunning && askRecords);
    if (resident === undefined) return false;
    resident.askRecords!.tell({ command, timeoutMs, how: {}, done: tracked(resident, done) });
    return true;
  }

  /** Sets a policy, as an operator does. */
  setPolicy(values: GivenSettings): void {
    const command = putOf(systemRecords.policy, { version: 1, text: '', values, atMs: this.nowMs, by: '' });
    const resident = this.#residents.find(({ host, askRecords }) => host.isRunning && askRecords !== undefined);
    resident?.askRecords?.tell({ command, timeoutMs: policyMsMax, how: {}, done: () => undefined });
  }

  serving(draw: number): string | undefined {
    const ready = this.#residents.filter(({ host, ask }) => host.isRunning && ask !== undefined);
    return ready[Math.floor(draw * ready.length)]?.host.name;
  }

  eventualOf(peer: string): EventualFigures | undefined {
    const resident = this.#residents.find(({ host }) => host.name === peer);
    return resident?.ask === undefined || !resident.host.isRunning ? undefined : resident.eventual;
  }

  crash(host: SimulatedHost): void {
    host.crash();
    this.#settle(host);
  }

  kill(host: SimulatedHost): void {
    host.kill();
    this.#settle(host);
  }

  stop(host: SimulatedHost): boolean {
    const resident = this.#residents.find((one) => one.host === host);
    if (resident?.standDown === undefined || !host.isRunning) return false;

    const { currentRun: run } = host;
    const end = (): void => {
      if (host.currentRun === run && host.isRunning) this.kill(host);
    };

    resident.standDown.tell((hasLed) => this.universe.after(hasLed ? redirectMs : 0, end));
    this.universe.after(standDownMsMax, end);
    return true;
  }

  start(host: SimulatedHost): void {
    if (this.#residents.some((one) => one.host === host && one.hasLeft)) return;
    this.#settle(host);
    host.start();
  }

  /** Adds a peer. With `holds` false it is a peer without data. */
  join(holds = true): SimulatedHost | undefined {
    if (this.#residents.length >= peersMost) return undefined;
    const { host } = this.#add(holds);
    host.start();
    return host;
  }

  leave(host: SimulatedHost): boolean {
    const staying = this.#residents.filter(({ hasLeft, isLeaving }) => !hasLeft && !isLeaving);
    const resident = staying.find((one) => one.host === host);
    if (staying.length <= 3 || resident?.leave === undefined || !host.isRunning) return false;
    resident.isLeaving = true;
    resident.leave.tell();
    return true;
  }

  leaderApart(): readonly [SimulatedHost[], SimulatedHost[]] | undefined {
    const leader = this.leaderReport();
    if (leader === undefined) return undefined;
    const voters = new Set(leader.members.map(({ id }) => id).filter((id) => id !== leader.leader));
    const names = new Set([...voters].map(nameOfPeer));
    const { hosts } = this;
    return [hosts.filter(({ name }) => !names.has(name)), hosts.filter(({ name }) => names.has(name))];
  }

  /**
   * Whether each cell has at least three members that all run and vote, and nothing is being repaired. False while a
   * peer is leaving, because a cell may then shrink before the next report.
   */
  isWhole(): boolean {
    if (this.#residents.some(({ isLeaving, hasLeft }) => isLeaving && !hasLeft)) return false;
    return this.gaps().length === 0 && this.#haveAllMembers();
  }

  #haveAllMembers(): boolean {
    // A host that was wiped is a new peer under the old name.
    const serving = new Set(
      this.#residents.flatMap(({ host, state }) =>
        (host.isRunning ? (state?.replicas ?? []) : [])
          .filter(isServing)
          .map(({ cell }) => `${cell} ${host.name}#${host.disk.incarnation}`),
      ),
    );
    return this.allLeaders().every(
      ({ cell, repairs, members }) =>
        repairs === '' && members.length >= 3 && members.every(({ id }) => serving.has(`${cell} ${id}`)),
    );
  }

  /** Members of cells that share a failure domain although they need not, as reported by their leaders. */
  crowds(): string[] {
    return this.allLeaders().flatMap(({ cell, leader, members }) => {
      const peers = this.#residents.find(({ state }) => state?.view?.self === leader)?.state?.view?.peers ?? [];
      return sharedDomains(members, peers).map((text) => `liveness: in cell ${cell} ${text}`);
    });
  }

  /** Returns the reasons that the loops of a running peer give for not taking an action. */
  whyNot(peer: string, question: Question): readonly string[] {
    let lines: readonly string[] = [];
    const done = (told: readonly string[]): void => void (lines = told);
    this.#residents.find(({ host }) => host.name === peer)?.explain?.tell({ question, done });
    this.universe.runFor(1);
    return lines;
  }

  /** The ids of the systems that running peers belong to, from their last reports. */
  systems(): ReadonlySet<string> {
    const views = this.#residents.map(({ host, state }) => (host.isRunning ? state?.view?.systemId : undefined));
    return new Set(views.filter((id) => id !== undefined));
  }

  get cells(): number {
    return this.leaders().length;
  }

  /** Yes votes in transactions over several cells that are not decided yet, as reported by the leaders. */
  undecided(): number {
    return this.leaders().reduce((sum, { transactions }) => sum + transactions.undecided, 0);
  }

  /** Number of reserved keys, as reported by the leaders. */
  reserved(): number {
    return this.leaders().reduce((sum, { transactions }) => sum + transactions.reserved, 0);
  }

  /** The first gap or overlap between cells that have a leader, as a sentence. */
  gaps(): string[] {
    const leaders = this.allLeaders().sort((a, b) => (a.from < b.from ? -1 : 1));
    let end: string | undefined = '';
    for (const { cell, from, to } of leaders) {
      if (from !== end) return [`CELL-13: cell ${cell} begins at "${from}", and those before it end at "${end}"`];
      end = to;
    }
    return end === undefined ? [] : [`CELL-13: the keys from "${end}" on have no leader`];
  }

  /** Cells that lie only partly in a prefix with its own replication factor, one sentence each. */
  strays(): string[] {
    return this.leaders().flatMap(({ cell, from, to, degrees }) =>
      degrees
        .map(({ prefix }) => ({ prefix, held: intersection({ from, to }, prefixRange(prefix)) }))
        .filter(({ held }) => held?.from !== from || held.to !== to)
        .map(({ prefix }) => `CELL-22: cell ${cell} lies only partly in the prefix "${prefix}"`),
    );
  }

  /** The latest report of the leader of each cell with keys of users. */
  leaders(): CellReport[] {
    const cells = this.allLeaders().filter((cell) => !isReservedCell(cell));
    return cells.map((cell) => ({ ...cell, to: userEnd(cell.to) }));
  }

  /** The same, with the cell of the system's own records. */
  allLeaders(): CellReport[] {
    const leaders = new Map<string, CellReport>();
    for (const { host, state } of this.#residents) {
      for (const report of host.isRunning ? (state?.replicas ?? []) : []) {
        const known = leaders.get(report.cell);
        if (report.role === 'leader' && (known === undefined || known.epoch < report.epoch)) {
          leaders.set(report.cell, report);
        }
      }
    }
    return [...leaders.values()];
  }

  /** Returns the differences between the membership views of the running peers. */
  disagreements(): string[] {
    const running = this.#residents.filter(({ host, hasLeft }) => host.isRunning && !hasLeft);
    return viewDisagreements(running.map(({ host, state }) => ({ name: host.name, state })));
  }

  /** All peers that ever existed, each with its last report. Peers that do not run have none. */
  witnesses(): readonly PeerObservation[] {
    return this.#residents.map(({ host, hasLeft, state }) => {
      const role = state?.replicas.map((replica) => replica.role).find((one) => one === 'leader' || one === 'follower');
      return { host, hasLeft, view: state?.view, role, cellsKnown: state?.cells.length ?? 0 };
    });
  }

  leaderReport(): CellReport | undefined {
    for (const { host, state } of this.#residents) {
      const report = host.isRunning ? state?.replicas.find(({ role }) => role === 'leader') : undefined;
      if (report !== undefined) return report;
    }
    return undefined;
  }

  #add(holds = true): Resident {
    const number = this.#residents.length;
    const name = String.fromCharCode(97 + (number % 26)) + (Math.floor(number / 26) || '');
    const isFirst = number === 0;
    const host = this.universe.addHost(name, (run) => this.#boot(resident, run, isFirst));
    const resident: Resident = {
      host,
      holds,
      hasLeft: false,
      isLeaving: false,
      level: 0,
      upgradedId: '',
      eventual: new EventualFigures(),
      open: new Set(),
    };
    this.#residents.push(resident);
    return resident;
  }

  #boot(resident: Resident, { system, platform }: PeerRun, isFirst: boolean): void {
    resident.level = this.#levelOf(resident);
    if (resident.level === featureLevel) resident.upgradedId = resident.host.disk.incarnation;

    const { beginsTogether = false, peers } = this.#options;
    const listed = this.#residents.slice(0, peers).map(({ host }) => host.address);
    const others = this.hosts.filter((host) => host !== resident.host).map(({ address }) => address);
    resident.eventual = new EventualFigures();

    const isNew = isFirst && this.universe.nowMs === 0;
    const root = component('root', {
      setup: (context) => {
        const peer = context.create(PeerComponent, {
          ...this.#peerInit(resident, platform, beginsTogether ? listed : isNew ? [] : others),
          beginsTogether: beginsTogether && listed.includes(platform.address),
        });

        const caller = context.create(EmbeddedClient, {
          hand: (ref) => {
            resident.ask = ref;
          },
        });

        context.connect(peer.provides.access, caller.requires.access);
        const records = (ref: Ref<Ask>): void => void (resident.askRecords = ref);
        const operator = context.create(EmbeddedClient, { hand: records }, { name: 'operator' });
        context.connect(peer.provides.records, operator.requires.access);

        const lifecycle = context.attach(peer.provides.lifecycle);
        lifecycle.on.ended(({ kind }) => this.#ended(resident, kind));
        lifecycle.on.trouble(({ reason, isFinal }) => {
          if (!isFinal) return;
          // A peer that died between its goodbye and its end comes back, learns that it has left, and ends for good.
          if (resident.isLeaving) this.#ended(resident, 'left');
          else if (resident.level < featureLevel) this.#upgrade(resident);
          else this.refusals.push(`${resident.host.name}: ${reason}`);
        });

        resident.leave = context.ref(() => lifecycle.emit.leave());

        const loops = context.attach(peer.provides.loops);
        resident.standDown = context.ref((done) => {
          loops.emit.announceStop();
          lifecycle.emit.standDown({ reply: context.ref(done) });
        });
        resident.explain = context.ref(({ question, done }) =>
          loops.emit.explain({ question, reply: context.ref(done) }),
        );
        resident.report = context.ref((done) => lifecycle.emit.report({ reply: context.ref(done) }));
      },
    });

    system.create(root).start();
  }

  #peerInit(resident: Resident, platform: Platform, contacts: readonly string[]) {
    const { name } = platform.identity;
    const costs = { ...usualCosts, ...this.#options.costs };
    const charge = (what: keyof Costs, times: number): void => resident.host.charge(costs[what] * times);
    const { reads, loops = {}, scrubEveryMs, admission, localities } = this.#options;
    const deadMs = this.#options.memberDeadMs ?? memberDeadMs;
    const changeLog = this.#options.openChangeLog?.();
    return {
      platform,
      redis: '',
      http: '',
      ...(localities?.(this.#residents.indexOf(resident)) ?? { zone: '', host: '' }),
      contacts,
      version: { program: 'simulated', level: resident.level },
      holds: resident.holds,
      policy: { replicas: 3, memberDeadMs: deadMs, checkpointBytes, reads, scrubEveryMs },
      loopOptions: { memberDeadMs: deadMs, scrubEveryMs: scrubEveryMs ?? Number.POSITIVE_INFINITY, ...loops },
      makeState: (cell: string, range: Range, storage: RowReader, scripts?: ScriptRunner) =>
        charged(
          observed(makeState({ storage, cell, range, scripts, changeLog }), cell, name, this.log),
          charge,
          this.#options.onRead,
        ),
      eventual: resident.eventual,
      runner: this.#options.machines?.begin(resident.host),
      gateway: {
        figures: new Figures(),
        identity: { name, version: '0', address: platform.address, platform: 'simulated', processId: 1 },
        ...(admission === undefined ? {} : { admission }),
      },
    };
  }

  /**
   * The feature level of the program that a peer starts next. During an upgrade an operator may go back to the old
   * program, as long as the data folder allows it.
   */
  #levelOf({ host, holds, level }: Resident): number {
    const { upgradesFromMs, releasedLevel = 0 } = this.#options;
    if (upgradesFromMs === undefined || host.disk.format > releasedLevel + 1 || !holds) return featureLevel;
    if (this.universe.nowMs < upgradesFromMs) return releasedLevel;
    return this.universe.random.chance(level < featureLevel ? 0.6 : 0.9) ? featureLevel : releasedLevel;
  }

  /**
   * The system refused the old program, so the operator upgrades the peer, as the refusal says. A member that never ran
   * the new program must not be refused (UP-1).
   */
  #upgrade(resident: Resident): void {
    const { name, disk } = resident.host;
    const id = `${name}#${disk.incarnation}`;
    const isMember = this.allLeaders().some(({ members }) => members.some((member) => member.id === id));
    if (isMember && resident.upgradedId !== disk.incarnation) {
      this.refusals.push(`UP-1: ${name} is a member that never had the new feature level, and is refused`);
    }

    resident.host.disk.raiseFormat(featureLevel + 1);
    this.universe.after(0, () => {
      this.kill(resident.host);
      this.start(resident.host);
    });
  }

  #ended(resident: Resident, kind: 'left' | 'failed'): void {
    if (kind === 'left') resident.hasLeft = true;
    // A peer does not end itself in the middle of its own turn. The process that runs it does.
    this.universe.after(0, () => this.kill(resident.host));
  }

  /** Commands without an answer from a peer that is gone are lost. */
  #settle(host: SimulatedHost): void {
    const resident = this.#residents.find((one) => one.host === host)!;
    this.coverage.observe(host.name, resident.state);
    resident.ask = undefined;
    resident.report = undefined;
    resident.leave = undefined;
    resident.standDown = undefined;
    resident.state = undefined;

    const open = [...resident.open];
    resident.open.clear();
    this.#options.machines?.end(host);
    for (const lost of open) lost('lost');
  }

  #observeAgain(): void {
    for (const resident of this.#residents) {
      if (!resident.host.isRunning) continue;
      resident.report?.tell((state) => {
        resident.state = state;
        this.coverage.observe(resident.host.name, state);
        if (this.diskDamageLimit.weak !== resident.host) this.coverage.isWhole(resident.host.name, state);
      });
    }
    this.universe.after(this.#options.observeEveryMs ?? observeEveryMs, () => this.#observeAgain());
  }
}

/** Returns the callback for the reply of a peer. If the peer ends first, `done` gets 'lost' instead. */
function tracked({ open }: Resident, done: (reply: Reply | 'lost') => void): (reply: Reply) => void {
  const lost = (): void => done('lost');
  open.add(lost);
  return (reply) => {
    if (open.delete(lost)) done(reply);
  };
}

function isServing({ role }: CellReport): boolean {
  return role === 'leader' || role === 'follower';
}
