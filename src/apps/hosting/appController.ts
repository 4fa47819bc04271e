import type { LoopAction } from '../../management/autopilot/index.ts';
import { type Allowance, type App, countOf, isRollingOut, releaseOf, wantedOf } from './app.ts';
import { withWrittenLayers } from './containers/writtenLayers.ts';
import { withClaims } from './domains/claims.ts';
import { ownersOf } from './domains/owners.ts';
import { Durations } from './durations.ts';
import type { AppPlacements, Host } from './instance.ts';
import { placeRuns } from './jobs/runs.ts';
import {
  avoidedMs,
  balanceMs,
  demandMs,
  massSilenceCalmMs,
  massSilenceMsMax,
  onceStopMs,
  peersKnownMs,
  releaseWatchMs,
  restartsMax,
  scaleMs,
  silentMsMax,
} from './limits.ts';
import { hasUnplacedDatabase } from './locality/home.ts';
import { MemoryLedger } from './memory/ledger.ts';
import { withMeasuredUse } from './memory/measuredUse.ts';
import { byPriority, Evictions } from './memory/priority.ts';
import { MemoryRelief } from './memory/relief.ts';
import { withMigratedAccess } from './migrations/formerAccess.ts';
import type { PlacedApp } from './order.ts';
import { type AppSnapshot, place } from './placement.ts';
import { isSettling } from './points/guard.ts';
import type { Diagnoses } from './quarantine/diagnoses.ts';
import { followProbation } from './rollout/probation.ts';
import { undoRegression } from './rollout/regression.ts';
import { advance, type SlowPasses } from './rollout/rollout.ts';
import { type BacklogChoice, BacklogScaler } from './scaling/backlog.ts';
import { type Choice, Scaler } from './scaling/scaler.ts';
import type { TrafficHistory } from './scaling/trafficHistory.ts';
import { type StoredService, scalingOf } from './service/index.ts';
import { type SleepInput, SleepRules } from './sleep/sleepRules.ts';

/** The input of one pass of the controller. */
export interface ReconcileInput {
  /** A monotonic clock. */
  readonly nowMs: number;
  readonly wallMs: number;
  /** How far the patient clock has fallen behind. Peers do not count that time towards stopping their workers (BUSY-4). */
  readonly busyMs?: number;
  readonly apps: readonly PlacedApp[];
  /** The peers that are alive and have reported. */
  readonly hosts: readonly Host[];
  /** The names of all peers that are alive. */
  readonly alive: ReadonlySet<string>;
  /** Whether the policy and operators allow it to replace instances, and to change their number. */
  readonly mayPlace: boolean;
  readonly mayScale: boolean;
  /** Whether they allow it to move and stop instances for lack of memory. */
  readonly mayRelieve?: boolean;
  /** All peers know written layers, and the settings that migrations write. */
  readonly hasSafeDefaults?: boolean;
  /** Missing: no application sleeps. */
  readonly sleep?: SleepInput;
  readonly allowed: Allowance;
  /** Whether every cell has all its members: only then instances are removed because of little load. */
  readonly isWhole: boolean;
  /** The known backlogs, by `APP SERVICE`. */
  readonly backlogs?: ReadonlyMap<string, number>;
  readonly diagnoses?: Pick<Diagnoses, 'suspicionOf'>;
}

/** The input of a pass, with the memory that its placements share. */
interface Pass extends ReconcileInput {
  readonly memory: MemoryLedger;
  readonly evictions: Evictions;
  readonly isScaleDue: boolean;
}

/** The manager's changes to the records of an application. */
export interface Change {
  readonly before: PlacedApp;
  readonly app: App;
  readonly placed: AppPlacements;
  /** The choices behind new numbers of instances, by service. */
  readonly choices: ReadonlyMap<string, Choice | BacklogChoice>;
  /** The decision by which it falls asleep or wakes, if that is to be recorded. */
  readonly sleepAction?: LoopAction | undefined;
}

/**
 * Reconciles all applications with their desired state: rollouts, autoscaling, placement and jobs. Its memory between
 * passes only delays actions, so another peer can take over at any time.
 */
export class AppController {
  /** The actions that the last pass has begun for lack of memory. */
  memoryActions: readonly LoopAction[] = [];
  readonly #relief = new MemoryRelief();
  readonly #sleep = new SleepRules();
  readonly #traffic: TrafficHistory;
  readonly #slow: SlowPasses = new Map();
  readonly #scalers = new Map<string, Scaler>();
  readonly #backlogScalers = new Map<string, BacklogScaler>();
  readonly #seenMs = new Map<string, number>();
  readonly #failedMs = new Map<string, number>();
  readonly #leaving = new Set<string>();
  readonly #durations = new Durations();
  #massSilenceMs = Number.NEGATIVE_INFINITY;
  #beganMs: number;
  #busyMs: number | undefined;
  #reconciledMs: number;
  #balancedMs = Number.NEGATIVE_INFINITY;
  #scaledMs = Number.NEGATIVE_INFINITY;

  constructor(nowMs: number, traffic: TrafficHistory) {
    this.#beganMs = nowMs;
    this.#reconciledMs = nowMs;
    this.#traffic = traffic;
  }

  reconcile(input: ReconcileInput): readonly Change[] {
    const { hosts, nowMs } = input;
    this.memoryActions = [];
    this.#skipBusyTime(input);
    // The store was unreachable, so the state of the peers meanwhile is unknown.
    if (nowMs - this.#reconciledMs > onceStopMs) {
      this.#beganMs = nowMs;
      this.#seenMs.clear();
    }

    this.#reconciledMs = nowMs;
    for (const { peer } of hosts) this.#seenMs.set(peer, nowMs);
    this.#noteFailures(hosts, nowMs);
    if (this.#mustWait(input)) return [];

    this.#durations.beginPass(nowMs, true);
    this.#removeObsolete(input.apps);
    const isScaleDue = nowMs - this.#scaledMs >= scaleMs;
    if (isScaleDue) this.#scaledMs = nowMs;

    const memory = new MemoryLedger(input.apps, hosts);
    const pass = { ...input, memory, evictions: new Evictions(input.apps, hosts, memory), isScaleDue };
    const moves = this.#relieve(pass);

    const apps = input.apps.map(({ app }) => app);
    const owners = ownersOf(apps);
    const hasAllReports = hosts.length >= input.alive.size || this.#durations.ageMs('reports') > peersKnownMs;
    const mayMigrate = input.hasSafeDefaults && hasAllReports;
    const changes = byPriority(input.apps).flatMap((before) => {
      const decided = this.#decide(before, pass);
      const claimed = withClaims(decided.app, apps, owners);
      const change = { ...decided, app: mayMigrate ? withMigratedAccess(claimed, hosts, owners) : claimed };
      return change.app === before.app && change.placed === before.placed ? [] : [change];
    });

    this.memoryActions = [...moves, ...pass.evictions.actions];
    return changes;
  }

  #relieve(pass: Pass): readonly LoopAction[] {
    const input = { ...pass, ageMs: (key: string) => this.#durations.ageMs(`memory: ${key}`) };
    this.#relief.observe(input);

    return pass.mayRelieve ? this.#relief.begin(input) : [];
  }

  /** When most peers are silent at once, an overloaded machine or network is the likely cause. Replacements add load. */
  #mustWait({ nowMs, hosts, apps }: ReconcileInput): boolean {
    for (const { peer, isLeaving } of hosts) {
      if (isLeaving) this.#leaving.add(peer);
      else this.#leaving.delete(peer);
    }

    const used = new Set(apps.flatMap(({ placed }) => placed.instances.map(({ peer }) => peer)));
    const silent = [...new Set([...used, ...this.#seenMs.keys()])].filter((peer) => {
      const goneMs = nowMs - (this.#seenMs.get(peer) ?? this.#beganMs);
      return goneMs < massSilenceMsMax && !this.#leaving.has(peer) && hosts.every((host) => host.peer !== peer);
    });

    if (silent.length > Math.max(1, hosts.length)) this.#massSilenceMs = nowMs;
    return nowMs - this.#massSilenceMs < massSilenceCalmMs && silent.some((peer) => used.has(peer));
  }

  /** Removes what it knows of ended rollouts and removed applications. */
  #removeObsolete(apps: readonly PlacedApp[]): void {
    const names = new Set(apps.map(({ app }) => app.name));
    const canaries = new Set(apps.map(({ app }) => `${app.name} ${app.rollout?.to}`));

    this.#sleep.retain(names);
    for (const key of this.#slow.keys()) if (!canaries.has(key)) this.#slow.delete(key);
    for (const scalers of [this.#scalers, this.#backlogScalers])
      for (const key of scalers.keys()) if (!names.has(key.split(' ')[0]!)) scalers.delete(key);
  }

  #skipBusyTime({ busyMs = 0 }: ReconcileInput): void {
    const skippedMs = busyMs - (this.#busyMs ?? busyMs);
    this.#busyMs = busyMs;
    this.#beganMs += skippedMs;
    for (const [peer, seenMs] of this.#seenMs) this.#seenMs.set(peer, seenMs + skippedMs);
  }

  #noteFailures(hosts: readonly Host[], nowMs: number): void {
    for (const { peer, instances } of hosts)
      for (const { app, service, release, restarts, state } of instances)
        if (restarts >= restartsMax && state !== 'ready')
          this.#failedMs.set(`${app} ${service} ${release} ${peer}`, nowMs);
    for (const [name, atMs] of this.#failedMs) if (nowMs - atMs > avoidedMs) this.#failedMs.delete(name);
  }

  #decide(before: PlacedApp, input: Pass): Change {
    const { nowMs, hosts, evictions, isScaleDue } = input;
    const stored = { app: within(input.allowed, before.app), placed: evictions.apply(before.placed) };
    const sleep = input.sleep && this.#sleep.decide(this.#snapshotOf(stored, input), input.sleep);
    const found = this.#snapshotOf({ ...stored, app: sleep?.app ?? stored.app }, input);
    const seen = { ...found, app: followProbation(found) };

    const mayUndo = input.mayPlace && !isRollingOut(seen.app) && !isSettling(seen.app) && !this.#hasLostPeer(input);
    const moved = mayUndo ? undoRegression(seen) : advance(seen, this.#traffic, this.#slow);
    const choices = new Map<string, Choice | BacklogChoice>();
    const app = isScaleDue && input.mayScale ? this.#scale(moved, input, choices) : moved;

    // Wait until all peers have reported, and longer for the second. Otherwise the first one would get all instances.
    const waitMsMax = hosts.length < 2 ? silentMsMax : peersKnownMs;
    const isEmpty = before.placed.instances.length === 0 && app.sleep === undefined;
    const isNew = isEmpty && seen.ageMs(`empty ${app.rollout?.to}`) < waitMsMax;
    const awaitsHome = isNew && hosts.length > 1 && hasUnplacedDatabase(app, hosts);
    const isEarly = (isNew && hosts.length < input.alive.size) || awaitsHome || isSilent(seen, input.alive);
    const isChanging = isRollingOut(app) || isSettling(app);
    const mayPlace = (input.mayPlace || isChanging || app !== before.app || app.sleep !== undefined) && !isEarly;
    const chosen = mayPlace ? place({ ...seen, app }) : seen.placed;
    const placed = isEarly || !input.hasSafeDefaults ? chosen : withWrittenLayers({ ...seen, app }, chosen);
    if (input.mayRelieve && !isEarly) evictions.makeRoomFor({ app, placed });

    if (
      placed.instances.some(
        ({ instead, id }) => instead !== '' && !before.placed.instances.some((one) => one.id === id),
      )
    )
      this.#balancedMs = nowMs;

    const measured = withMeasuredUse({ ...seen, app, placed });
    return { before, app, placed: placeRuns({ ...seen, app, placed: measured }), choices, sleepAction: sleep?.action };
  }

  /** Then a release is not the likely cause of failures. */
  #hasLostPeer({ nowMs }: ReconcileInput): boolean {
    return [...this.#seenMs.values()].some((seenMs) => seenMs < nowMs && nowMs - seenMs < releaseWatchMs);
  }

  #snapshotOf({ app, placed }: PlacedApp, { nowMs, wallMs, hosts, memory, diagnoses }: Pass): AppSnapshot {
    return {
      nowMs,
      wallMs,
      ageMs: (key) => this.#durations.ageMs(`${app.name} ${key}`),
      app,
      placed,
      hosts,
      memory,
      moveOf: (service) => this.#relief.moveOf(app.name, service),
      goneMs: (peer) => nowMs - (this.#seenMs.get(peer) ?? this.#beganMs),
      hasFailed: (service, release, peer) => this.#failedMs.has(`${app.name} ${service} ${release} ${peer}`),
      suspicionOf: (service, release) => diagnoses?.suspicionOf({ app: app.name, service, release }),
      mayBalance: nowMs - this.#balancedMs >= balanceMs,
    };
  }

  /**
   * Autoscaling: chooses the numbers of instances of services with a latency goal or a backlog. They do not change during a rollout.
   */
  #scale(app: App, input: ReconcileInput, choices: Map<string, Choice | BacklogChoice>): App {
    const release = releaseOf(app, app.live);
    if (release === undefined || app.isStopped || app.sleep !== undefined || isRollingOut(app)) return app;

    let chosen = app.chosen;
    for (const service of release.services) {
      if (app.paused?.includes(service.name)) continue;

      const running = wantedOf(app, service);
      const choice =
        scalingOf(service).kind === 'latency'
          ? this.#choose(app, service, running, input.nowMs)
          : this.#chooseForBacklog(app, service, input);
      if (choice === undefined) continue;

      const isLess = choice.instances < running;
      if (choice.instances === running || (isLess && !input.isWhole)) continue;

      chosen = { ...chosen, [service.name]: choice.instances };
      choices.set(service.name, choice);
    }

    return chosen === app.chosen ? app : { ...app, chosen };
  }

  #chooseForBacklog(app: App, service: StoredService, { nowMs, backlogs }: ReconcileInput): BacklogChoice | undefined {
    const name = `${app.name} ${service.name}`;
    const backlog = backlogs?.get(name);
    if (service.backlog === undefined || backlog === undefined) {
      this.#backlogScalers.delete(name);
      return undefined;
    }

    const scaler = this.#backlogScalers.get(name) ?? new BacklogScaler(nowMs, wantedOf(app, service));
    this.#backlogScalers.set(name, scaler);
    return { instances: scaler.choose(nowMs, backlog, service.backlog.perInstance, countOf(app, service)), backlog };
  }

  #choose(app: App, service: StoredService, running: number, nowMs: number): Choice {
    const name = `${app.name} ${service.name}`;
    const scaler = this.#scalers.get(name) ?? new Scaler(nowMs);
    this.#scalers.set(name, scaler);

    const since = (ms: number) => this.#traffic.demandSince(app.name, service.name, app.live, nowMs - ms);
    const { goalMs } = service;
    const count = countOf(app, service);
    return scaler.choose({ nowMs, running, count, goalMs, recent: since(demandMs), last: since(scaleMs) });
  }
}

function within(allowed: Allowance, app: App): App {
  const { instances, memoryBytes } = app.allowed ?? {};
  return allowed.instances === instances && allowed.memoryBytes === memoryBytes ? app : { ...app, allowed };
}

/** Whether instances are on a peer that is alive and has not reported yet. */
function isSilent({ placed, hosts, goneMs }: AppSnapshot, alive: ReadonlySet<string>): boolean {
  return placed.instances.some(
    ({ peer }) => alive.has(peer) && hosts.every((host) => host.peer !== peer) && goneMs(peer) < silentMsMax,
  );
}
