import {
  type BackupPart,
  beginningOf,
  countTrials,
  deferredTrials,
  expiredSnapshots,
  isChecked,
  isOfRound,
  isPruningDue,
  isRoundDue,
  type LastPruning,
  newestFirst,
  nextRound,
  type RepositoryState,
  type RoundTimes,
  RunClock,
  removalBatches,
  Sequencer,
  type Snapshot,
  type SnapshotLabel,
  singleSnapshot,
  storePart,
  systemPart,
  type TrialAccounts,
  uploadPauseMs,
} from '../../src/management/backup/index.ts';
import { hasFinishedRound } from '../../src/management/httpApi/index.ts';
import { dayMs, type SteppingClock } from './steppingClock.ts';

export const peers = ['a', 'b', 'c'] as const;
export const settings = { system: 'one', keep: 7, everyMs: dayMs } as const;

/** A snapshot, with what the rules cannot see: the version of its data, and the real time at which its series began. */
export interface Stored extends Snapshot {
  readonly version: number;
  readonly beganMs: number;
}

/** Some data, and the state of the peer that saves it. */
export interface Part extends BackupPart {
  readonly peer: string;
  sequencer: Sequencer;
  /** Grows with each change. */
  version: number;
  /** Its test restores fail. */
  isDamaged: boolean;
  last?: Stored;
  /** When its last snapshot was made, on the monotonic clock. */
  savedMs: number;
  check?: RepositoryState['check'];
}

/** The manager and the saving peers of a system. The rules decide everything, and the repository is a list. */
export class BackupModel {
  readonly parts: readonly Part[];
  /** In the order in which they were written. */
  snapshots: Stored[] = [];
  /** Called with the snapshots that a pruning has removed. */
  onPruned: (removed: readonly Stored[]) => void = () => undefined;
  readonly #clock: SteppingClock;
  #manager = { peer: 'a', clock: new RunClock() };
  #times: RoundTimes & { readonly dueMs: number };
  #pruned: LastPruning = {};
  #trials: TrialAccounts = {};
  #lastId = 0;

  constructor(clock: SteppingClock, databases: number) {
    this.#clock = clock;
    this.#times = nextRound({}, clock.trueMs);

    const names = Array.from({ length: databases }, (_, i) => `app${i}.db`);
    const all: readonly BackupPart[] = [
      systemPart,
      storePart,
      { kind: 'folder', name: 'app0.web', data: 'folder' },
      ...names.map((name) => ({ kind: 'database', name, data: name }) as const),
    ];
    this.parts = all.map((part, i) => ({
      ...part,
      peer: peers[i % 3]!,
      sequencer: new Sequencer(),
      version: 0,
      isDamaged: false,
      savedMs: 0,
    }));
  }

  changeManager(peer: string): void {
    // The writers restart too, so they know only the numbers that the repository lists.
    for (const part of this.parts) part.sequencer = new Sequencer();

    this.#manager = { peer, clock: new RunClock() };
  }

  tick(): void {
    this.#followRounds();

    const deferred = deferredTrials(this.#trials, this.#times.runMs ?? 0, undefined);
    for (const part of this.parts) {
      this.#saveIfDue(part);
      if (!deferred.includes(part.data)) this.#check(part);
    }

    const states = this.parts.map(stateOf);
    this.#trials = countTrials(this.#trials, states, this.#times.runMs ?? 0);
    this.#pruneIfDue(states, deferred);
  }

  /** Adds `count` snapshots of the log of a database, as the uploads since the last tick. */
  uploadLog(part: Part, count: number): void {
    const nowMs = this.#clock.wallMs(part.peer);
    for (let i = 0; i < count; i++)
      this.#add(part, part.sequencer.extend(part.last!, nowMs, nowMs), part.last!.beganMs);
  }

  #followRounds(): void {
    const { peer, clock } = this.#manager;
    const { elapsedMs } = this.#clock;
    const { runMs: before = 0 } = this.#times;

    const runMs = clock.advance(before, elapsedMs, settings.everyMs) ?? before;
    clock.advance(runMs, elapsedMs, settings.everyMs);
    this.#times = { ...this.#times, runMs };

    const nowMs = this.#clock.wallMs(peer);
    if (isRoundDue(this.#times, settings.everyMs, nowMs)) this.#times = { runMs, ...nextRound(this.#times, nowMs) };
  }

  #saveIfDue(part: Part): void {
    const { kind, name, data, last, version } = part;
    const { elapsedMs } = this.#clock;
    const hasChanged = last?.version !== version;

    if (isOfRound(last, this.#times) && !(kind === 'system' && hasChanged)) {
      if (kind === 'database' && elapsedMs - part.savedMs >= uploadPauseMs(hasChanged)) this.uploadLog(part, 1);
      return;
    }

    const peer = kind === 'system' || kind === 'store' ? this.#manager.peer : part.peer;
    const start = part.sequencer.start(this.snapshots, this.#times, this.#clock.wallMs(peer));
    const label = { system: settings.system, kind, name, data, bytes: 2 ** 26, ...singleSnapshot(start) };
    const ofDatabase = { series: `aa-${start.atMs}`, seriesSequence: start.sequence };
    this.#add(part, kind === 'database' ? { ...label, ...ofDatabase } : label, elapsedMs);
  }

  #add(part: Part, label: SnapshotLabel, beganMs: number): void {
    part.last = { ...label, id: String(++this.#lastId), version: part.version, beganMs };
    part.savedMs = this.#clock.elapsedMs;
    this.snapshots.push(part.last);
  }

  #check(part: Part): void {
    const { series } = part.last!;
    if (part.check?.series === series && (part.check.problem === undefined || part.isDamaged)) return;

    part.check = { atMs: this.#clock.wallMs(part.peer), series, ...(part.isDamaged && { problem: 'damaged' }) };
  }

  #pruneIfDue(states: readonly (BackupPart & RepositoryState)[], deferred: readonly string[]): void {
    const { dueMs, runMs } = this.#times;
    const isRoundOver = states.every((state) => {
      const trial = isChecked(state) ? 'done' : deferred.includes(state.data) ? 'deferred' : 'due';
      return hasFinishedRound({ ...state, trial }, dueMs);
    });
    if (!isPruningDue(this.#times, this.#pruned, isRoundOver)) return;

    const expired = expiredSnapshots(this.list(), states, { ...settings, trials: this.#trials });
    const ids = new Set(removalBatches(expired.map(({ id }) => id)).flat());
    const removed = this.snapshots.filter(({ id }) => ids.has(id));

    this.snapshots = this.snapshots.filter(({ id }) => !ids.has(id));
    this.#pruned = { round: dueMs, runMs };
    this.onPruned(removed);
  }

  list(): readonly Stored[] {
    return this.snapshots.toSorted(newestFirst);
  }
}

function stateOf({ kind, name, data, last, check }: Part): BackupPart & RepositoryState {
  return { kind, name, data, check, fullMs: beginningOf(last!.series), round: last!.round, bytes: last!.bytes };
}
