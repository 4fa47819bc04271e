import { levelFor } from '../../../foundation/base/index.ts';
import {
  folderBackupsOf,
  type LoopAction,
  LoopControl,
  type LoopControlHost,
  type LoopReport,
} from '../../../management/autopilot/index.ts';
import { putOf, RecordFamily, RecordMirror, systemRecords, type Versioned } from '../../../store/records/index.ts';
import { Durations } from '../durations.ts';
import { localPositionOf } from '../points/localBackups.ts';
import { roomOfCopies } from '../points/pointSpace.ts';
import { ReportBoard } from '../reportBoard.ts';
import { reportWaitMsFor } from './commonBuild.ts';
import { type DataOrder, type DataSpec, partsOfDataName } from './dataOrder.ts';
import {
  type AnySet,
  type DataPeerReport,
  type DataRecord,
  idOfRecord,
  isDataSet,
  type MachineData,
  noPeer,
  type Replicated,
  servedKindOf,
  withoutFigures,
} from './dataRecords.ts';
import { decide, newRecord } from './decisions.ts';
import { possibleLossOf } from './folderRules.ts';
import {
  awaitingMachinesMin,
  blindMsMax,
  busyDataTickMs,
  dataReportMs,
  dataTickMs,
  dataTickMsPerPeer,
  idleDataTickMs,
  lateReportMs,
  staleReportMs,
} from './limits.ts';
import { siblingsIn } from './siblings.ts';
import { type DataHost, type DataMember, isStaying, type Note, type Situation, type Step } from './situation.ts';

export interface DataPeerHost extends LoopControlHost {
  newId(): string;
  readMembers(done: (members: readonly DataMember[]) => void): void;
  /** By peer: its machine. That includes absent peers, until they are removed. */
  machines(): ReadonlyMap<string, string>;
  /** The feature level of the system. */
  level(): number;
  specs(): readonly DataSpec[];
  /** Passes the desired state to the runner. `isNeeded`: the runner must start if it does not run. */
  follow(order: DataOrder, isNeeded: boolean): void;
  /** Returns undefined while the runner does not respond. */
  report(): MachineData | undefined;
}

type Stored = readonly Versioned<DataRecord>[];
type Write = Step<AnySet> & { readonly version: number };

const { data, dataStates } = systemRecords;
/** The reports within `data`. Databases, folders and deletions sort before them, and the survey after them. */
const reportPrefix = 'peer/';
const reports = new RecordFamily(data.prefix + reportPrefix, dataStates.codec);

/** The records whose changes need a pass at once. */
export const dataSources = [data.before(reportPrefix), dataStates];

/** Follows the records of databases and folders, reports this peer's copies, and takes its decisions. */
export class DataPeer {
  readonly #host: DataPeerHost;
  readonly #control: LoopControl;
  readonly #sets: RecordMirror<DataRecord>;
  readonly #survey: RecordMirror<DataRecord>;
  readonly #board: ReportBoard<DataPeerReport>;
  readonly #durations = new Durations();
  readonly #relays = new Map<string, string>();
  #readMs = Number.NEGATIVE_INFINITY;
  #hosts: ReadonlyMap<string, DataHost> = new Map();
  /** A member has missed a report. */
  #hasLateReport = false;
  /** The records were read after the others could see that this peer leaves. */
  #isLeavingKnown = false;
  #passes = 0;
  #actions = 0;
  /** The records of the last pass. */
  records: readonly DataRecord[] = [];
  /** The peer is about to stop, and hands over its roles. */
  isLeaving = false;

  constructor(host: DataPeerHost) {
    this.#host = host;
    this.#sets = new RecordMirror(host.records, data.before(reportPrefix));
    this.#survey = new RecordMirror(host.records, data.at(idOfRecord({ kind: 'survey' })));
    this.#board = new ReportBoard(host.records, { reports, states: dataStates, withoutFigures });
    this.#control = new LoopControl(host);
  }

  get sets(): readonly AnySet[] {
    return this.records.filter(isDataSet);
  }

  get loop(): LoopReport {
    return this.#control.reportOf('data', this.#passes, this.#actions);
  }

  /** The pause before the next pass. */
  get pauseMs(): number {
    const specs = this.#host.specs();
    if (specs.length === 0 && !this.records.some(({ kind }) => kind === 'survey')) return idleDataTickMs;

    const tickMs = this.#isBusy ? busyDataTickMs : dataTickMs;
    return Math.min(dataReportMs, Math.max(tickMs, dataTickMsPerPeer * this.#hosts.size));
  }

  /** Whether only a change of the records, the members or the runner's state would give the next pass work. */
  get isSettled(): boolean {
    const isRecent = this.#host.nowMs() - this.#readMs < busyDataTickMs;
    const hasAllData = this.#host.specs().every((spec) => this.sets.some((set) => specOf(set, [spec]) !== undefined));
    const isReporting = this.#hosts.has(this.#host.name) && !this.#hasLateReport;

    return isRecent && hasAllData && isReporting && !this.#isBusy && !this.isLeaving;
  }

  get peerCount(): number {
    return this.#hosts.size;
  }

  /** PG-21: whether commits wait for a standby that can catch up. */
  get requiresStandby(): boolean {
    const machineCount = new Set(this.#host.machines().values()).size;

    return this.#control.settings.standby === 'required' && machineCount >= awaitingMachinesMin;
  }

  get #isBusy(): boolean {
    const isOpening = (set: Replicated): boolean =>
      set.sync === noPeer && !set.isAlone && !set.isWaiting && !set.isStalled;
    const isChanging = (set: AnySet): boolean =>
      set.kind === 'folder'
        ? set.openFor === '' && [...this.#hosts.values()].some(({ claims }) => set.name in claims)
        : set.isMoving || set.next !== noPeer || isOpening(set);
    const isWaking = (set: AnySet): boolean => set.kind === 'database' && set.sleep?.phase === 'waking';
    const isHeld = (set: AnySet): boolean => set.kind !== 'folder' && set.hold !== undefined;

    return this.sets.some(
      (set) => (isChanging(set) || isWaking(set) || isHeld(set)) && specOf(set, this.#host.specs()) !== undefined,
    );
  }

  /** Whether this peer has a role that a staying peer could take over. */
  get canHandOver(): boolean {
    const { name } = this.#host;
    const hasHeir = ({ copies }: AnySet): boolean =>
      copies.some((peer) => peer !== name && isStaying(peer, { hosts: this.#hosts }));
    const hasRole = (set: AnySet): boolean =>
      set.kind === 'folder'
        ? set.primary === name
        : [set.primary, set.sync].includes(name) &&
          (set.kind === 'volume' || (specOf(set, this.#host.specs()) !== undefined && !isStopped(set)));
    return this.#host.nowMs() - this.#readMs < blindMsMax && this.sets.some((set) => hasRole(set) && hasHeir(set));
  }

  /** Whether a volume on a peer that stops still needs this one for its last writes. That matters if all peers stop. */
  get hasLastWrites(): boolean {
    const { name } = this.#host;
    const isNeeded = (set: AnySet): boolean => {
      if (set.kind !== 'volume' || !set.copies.includes(name)) return false;

      const primary = this.#hosts.get(set.primary);
      if (!primary?.volumes?.[set.id]?.hasFiles) return false;

      // The primary may just be naming this peer as its standby.
      if (set.next === name || (this.#hosts.has(name) && !this.#isLeavingKnown)) return true;

      return primary.isLeaving && this.#hosts.has(set.sync) && [set.primary, set.sync].includes(name);
    };

    return this.#host.nowMs() - this.#readMs < blindMsMax && this.sets.some(isNeeded);
  }

  /** `set`: the record that an operator has written. */
  recordManualFailover(set: AnySet): void {
    const change = set.kind === 'folder' ? 'hold' : 'lead';
    const copy = this.#hosts.get(set.primary)?.folders[set.id];
    const reason = `an operator replaced the failed primary${copy === undefined ? '' : `. ${possibleLossOf(copy)}`}`;
    this.#control.record(actionOf(set, { change, peer: set.primary, reason }));
  }

  /** Runs one pass. `done` gets true if it has changed a record. Without the store the runner keeps its last order. */
  reconcile(done: (hasChanged: boolean) => void): void {
    this.#sets.readWith(this.#survey, (found) => {
      if (found === undefined) return done(false);

      const stored = found.flatMap((rows) => [...rows.values()]);
      const isNeeded = this.#host.specs().length > 0 || stored.some(({ value }) => value.kind !== 'deleted');
      if (!isNeeded) {
        this.#follow(stored, [], false);
        return done(false);
      }

      const hasFigures = this.#mayDecide(stored.map(({ value }) => value).filter(isDataSet));
      this.#board.read(hasFigures, (reported) => {
        if (reported === undefined) return done(false);
        const all = [...stored, ...reported.values()];
        const specs = this.#host.specs();
        this.#isLeavingKnown = this.records.some(
          (one) => one.kind === 'peer' && one.peer === this.#host.name && one.isLeaving,
        );
        this.#follow(all, specs, true);
        this.#control.followPolicy();
        this.#host.readMembers((members) => this.#commit(this.#decide(all, specs, members, hasFigures), done));
      });
    });
  }

  /** Whether this peer has a copy, is an archiver, waits for a folder, or may have to create a database. Only then it needs figures. */
  #mayDecide(sets: readonly AnySet[]): boolean {
    const { name } = this.#host;
    const isMissing = (spec: DataSpec): boolean => sets.every((set) => specOf(set, [spec]) === undefined);
    return (
      sets.some((set) => set.copies.includes(name) || (set.kind === 'database' && set.archiver === name)) ||
      Object.keys(this.#host.report()?.claims ?? {}).length > 0 ||
      this.#host.specs().some((spec) => spec.kind !== 'folder' && isMissing(spec))
    );
  }

  #follow(stored: Stored, specs: readonly DataSpec[], isNeeded: boolean): void {
    this.records = stored.map(({ value }) => value);
    this.#host.follow(this.#orderOf(stored, specs), isNeeded);
  }

  #orderOf(stored: Stored, specs: readonly DataSpec[]): DataOrder {
    const reported = this.records.filter((one) => one.kind === 'peer');
    for (const { peer, relay } of reported) this.#relays.set(peer, relay);
    const databases = stored.flatMap(({ value: record, version }) => {
      if (record.kind !== 'database') return [];
      const state = reported.find(({ peer }) => peer === record.primary)?.databases[record.id];
      const spec = specOf(record, specs);
      const primaryTimeline = state?.role === 'primary' && state.term === record.term ? state.timeline : undefined;
      const archiver = reported.find(({ peer }) => peer === record.archiver);
      const savedSegment = archiver?.databases[record.id]?.repository?.segment;
      const bytes = record.sleep?.bytes ?? state?.figures.bytes ?? 0;
      const failure = state?.role === 'failed' ? state.problem : undefined;
      const log = { savedSegment, position: state?.figures.position, localPosition: localPositionOf(record, archiver) };
      const isFull = state?.isFull ?? false;
      const movesUnloggedTables = this.#host.level() >= levelFor.unloggedTables;
      return [{ record, version, spec, primaryTimeline, ...log, failure, bytes, isFull, movesUnloggedTables }];
    });
    return {
      self: this.#host.name,
      databases,
      volumes: stored.flatMap(({ value: record, version }) =>
        record.kind === 'volume'
          ? {
              record,
              version,
              spec: specOf(record, specs),
              isLeaving: this.isLeaving,
              scrubEveryMs: this.#scrubEveryMs,
              ...roomOfCopies(record, specOf(record, specs), this.#hosts),
            }
          : [],
      ),
      backup: folderBackupsOf(this.#control.settings.backup),
      folders: this.sets.flatMap((record) =>
        record.kind === 'folder' ? { record, spec: specOf(record, specs), isLeaving: this.isLeaving } : [],
      ),
      deleted: this.records.flatMap((one) => (one.kind === 'deleted' ? one.id : [])),
      relays: Object.fromEntries(this.#relays),
    };
  }

  /** A comparison repairs what it finds, so it needs the authority for that. */
  get #scrubEveryMs(): number | undefined {
    const { scrubEveryMs } = this.#control.settings;
    return Number.isFinite(scrubEveryMs) && this.#control.mayAct('data') ? scrubEveryMs : undefined;
  }

  #decide(
    stored: Stored,
    specs: readonly DataSpec[],
    members: readonly DataMember[],
    hasFigures: boolean,
  ): readonly Write[] {
    const nowMs = this.#host.nowMs();
    this.#durations.beginPass(nowMs, nowMs - this.#readMs < blindMsMax);
    this.#readMs = nowMs;
    this.#hosts = this.#hostsIn(stored, members, hasFigures);

    const hosts = this.#hosts;
    const self = this.#hosts.get(this.#host.name);
    if (self === undefined) return [];

    this.#passes++;
    let upkeepCount = this.sets.filter((set) => specOf(set, specs)?.isIdle && !isStopped(set)).length;
    const siblingsOf = siblingsIn(this.sets.filter((set) => specOf(set, specs) !== undefined));
    const awaitedPeers = this.requiresStandby ? new Set(this.#host.machines().keys()) : undefined;
    const situationFor = (scope: string, name: string): Situation => ({
      self,
      hosts,
      awaitedPeers,
      siblings: siblingsOf(name),
      upkeepCount,
      wallMs: this.#host.wallMs(),
      newId: () => this.#host.newId(),
      mayHeal: (set, note) => {
        if (hasFigures && note !== undefined) this.#control.advise(actionOf(set, note));
        return this.#control.mayAct('data');
      },
      hasLasted: (key, holds, ms) => this.#durations.hasLasted(`${scope} ${key}`, holds, ms),
    });

    const changes = stored.flatMap(({ value: set, version }) => {
      if (!isDataSet(set)) return [];
      const step = decide(set, version, specOf(set, specs), situationFor(`${set.id} ${set.term}`, set.name));
      if (step !== undefined && isStopped(set) && !isStopped(step.record)) upkeepCount++;

      return step === undefined ? [] : [{ ...step, version }];
    });

    const missing = specs.filter((spec) => this.sets.every((set) => specOf(set, [spec]) === undefined));
    const created = missing.flatMap((spec) => {
      const { kind, name } = spec;
      const situation = situationFor(`${kind} ${name}`, name);
      // After a deletion this peer may not know yet that the application is gone.
      const wasDeleted = this.records.some((one) => one.kind === 'deleted' && one.name === name);
      const waitMs =
        hosts.size < members.length
          ? reportWaitMsFor(kind, [...hosts.values()], spec.postgres)
          : wasDeleted
            ? idleDataTickMs
            : 0;
      if (!situation.hasLasted('missing', true, waitMs)) return [];

      const record = newRecord(spec, this.#host.level() >= levelFor.volumes, situation);
      return record === undefined ? [] : [{ record, version: 0 }];
    });

    // Without figures the pass only measures durations.
    return hasFigures ? [...changes, ...created] : [];
  }

  /** Returns the members with recent reports. That of this peer is the newest. A state without figures has no age. */
  #hostsIn(stored: Stored, members: readonly DataMember[], hasFigures: boolean): ReadonlyMap<string, DataHost> {
    const behind = new Set(members.filter(({ isBehind }) => isBehind).map(({ peer }) => peer));
    const kept = [...this.#hosts.values()].filter(({ peer }) => behind.has(peer));
    const aged = stored.flatMap(({ value: report, version }) => {
      if (report.kind !== 'peer' || report.peer === this.#host.name) return [];

      const isAgeing = hasFigures && !kept.some(({ peer }) => peer === report.peer);
      return { report, ageMs: isAgeing ? this.#durations.ageSinceLastPassMs(`report ${report.peer} ${version}`) : 0 };
    });
    const others = aged.flatMap(({ report, ageMs }) => (ageMs < staleReportMs ? report : []));
    this.#hasLateReport = aged.some(({ ageMs }) => ageMs > lateReportMs);

    const own = this.#report();
    const byName = new Map(members.map((member) => [member.peer, member]));
    return new Map(
      [...(own === undefined ? [] : [own]), ...kept, ...others].flatMap((report) => {
        const member = byName.get(report.peer);
        const isQuarantined = this.#control.isQuarantined(report.peer);
        return member === undefined ? [] : [[report.peer, { ...report, ...member, isQuarantined }] as const];
      }),
    );
  }

  /** Reports each change of state at once, and the figures from time to time. */
  #report(): DataPeerReport | undefined {
    const own = this.#host.report();
    if (own === undefined) return undefined;
    const report: DataPeerReport = { ...own, kind: 'peer', peer: this.#host.name, isLeaving: this.isLeaving };
    this.#board.write(report, this.#host.nowMs(), dataReportMs);
    return report;
  }

  /** Each write checks the version that was read, so a decision from outdated records has no effect. */
  #commit(writes: readonly Write[], done: (hasChanged: boolean) => void): void {
    let open = writes.length;
    let hasChanged = false;
    if (open === 0) return done(false);
    for (const { record: set, version, note } of writes) {
      const record = data.at(idOfRecord(set));
      this.#host.records.commit([{ record, version }], [putOf(record, set)], (outcome) => {
        hasChanged ||= outcome === 'done';
        if (outcome === 'done' && note !== undefined) {
          this.#actions++;
          this.#control.record(actionOf(set, note));
        }
        if (--open === 0) done(hasChanged);
      });
    }
  }
}

/** The text of a report without the numbers that change all the time. */
export function textWithoutFigures(report: MachineData): string {
  return JSON.stringify(withoutFigures(report));
}

function actionOf({ kind, name, term }: AnySet, note: Note): LoopAction {
  const volume = kind === 'volume' && ({ isVolume: true } as const);

  return { loop: 'data', action: { kind: 'data', ...partsOfDataName(name), ...volume, ...note }, evidence: { term } };
}

function isStopped(set: AnySet): boolean {
  return set.kind === 'database' && set.sleep?.phase === 'asleep';
}

function specOf(set: AnySet, specs: readonly DataSpec[]): DataSpec | undefined {
  return specs.find(({ kind, name }) => kind === servedKindOf(set) && name === set.name);
}
