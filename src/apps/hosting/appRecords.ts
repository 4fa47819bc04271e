import { assert } from '../../foundation/base/index.ts';
import type { Command } from '../../store/command/index.ts';
import {
  ManagerTerm,
  putOf,
  type RecordClient,
  RecordMirror,
  systemRecords,
  type Versioned,
  type WriteOutcome,
} from '../../store/records/index.ts';
import type { App } from './app.ts';
import { type AppPlacements, type HostReport, noPlacements, type Run } from './instance.ts';
import { ReportBoard } from './reportBoard.ts';

/** The records of an application. */
export interface StoredApp {
  readonly name: string;
  /** Undefined if it was removed and instances are left. */
  readonly app: App | undefined;
  readonly placed: AppPlacements;
  readonly versions: { readonly app: number; readonly placed: number };
}

export interface Stored {
  readonly apps: readonly StoredApp[];
  readonly hosts: readonly HostReport[];
  /** Whether the reports have their traffic and free memory. */
  readonly hasFigures: boolean;
}

type OnWritten = (outcome: WriteOutcome) => void;

/** Reads and writes the records of applications. The writes of the manager are fenced (HOST-1). */
export class AppRecords {
  readonly term: ManagerTerm;
  readonly reports: ReportBoard<HostReport>;
  readonly #records: RecordClient;
  readonly #apps: RecordMirror<App>;
  readonly #placements: RecordMirror<AppPlacements>;

  /** `peer`: the name of this peer. */
  constructor(records: RecordClient, peer: string) {
    this.#records = records;
    this.term = new ManagerTerm(records, systemRecords.appManager, peer);
    this.#apps = new RecordMirror(records, systemRecords.apps);
    this.#placements = new RecordMirror(records, systemRecords.placements);
    this.reports = new ReportBoard(records, {
      reports: systemRecords.hostReports,
      states: systemRecords.hostStates,
      withoutFigures: (report) => ({
        ...report,
        freeBytes: 0,
        traffic: [],
        memory: undefined,
        machineMemory: undefined,
      }),
    });
  }

  /** `done` gets undefined if the records cannot be read now. The reports are at least as new as the placements. */
  read(hasFigures: boolean, done: (stored: Stored | undefined) => void): void {
    this.#apps.readWith(this.#placements, (found) => {
      if (found === undefined) return done(undefined);
      const apps = storedApps(...found);
      if (apps.length === 0) return done({ apps, hosts: [], hasFigures });
      this.reports.read(hasFigures, (hosts) => {
        done(hosts && { apps, hosts: [...hosts.values()].map(({ value }) => value), hasFigures });
      });
    });
  }

  /** Writes the manager's decision about an application. */
  decide(before: StoredApp, app: App | undefined, placed: AppPlacements | undefined, done: OnWritten): void {
    const { fence } = this.term;
    if (fence === undefined) return done('outdated');

    const { term } = fence;
    assert(before.placed.term <= term, () => `HOST-1: term ${term} decides after ${before.placed.term}`);

    const appRecord = systemRecords.apps.at(before.name);
    const placedRecord = systemRecords.placements.at(before.name);
    const checks = [
      { record: appRecord, version: before.versions.app },
      { record: placedRecord, version: before.versions.placed },
    ];
    const commands: Command[] = [
      placed === undefined ? { kind: 'delete', keys: [placedRecord.key] } : putOf(placedRecord, { ...placed, term }),
      ...(app === undefined || app === before.app ? [] : [putOf(appRecord, app)]),
    ];
    this.#records.commit([fence, ...checks], commands, done);
  }

  /**
   * Writes that a run begins. It starts only after that, so it cannot start twice. If the reply is lost, the next read
   * shows by the boot id whether it was written.
   */
  begin(stored: StoredApp, run: Run, bootId: string, done: OnWritten): void {
    this.#replaceRun(stored, run, { ...run, state: 'begun', life: bootId }, done);
  }

  /** Writes the outcome of a run. `problem` is empty after a success. */
  end(stored: StoredApp, run: Run, problem: string, done: OnWritten): void {
    this.#replaceRun(stored, run, { ...run, state: problem === '' ? 'done' : 'failed', problem }, done);
  }

  #replaceRun({ name, placed, versions }: StoredApp, before: Run, after: Run, done: OnWritten): void {
    const record = systemRecords.placements.at(name);
    const runs = placed.runs.map((run) => (run === before ? after : run));
    this.#records.commit([{ record, version: versions.placed }], [putOf(record, { ...placed, runs })], done);
  }
}

function storedApps(
  apps: ReadonlyMap<string, Versioned<App>>,
  placed: ReadonlyMap<string, Versioned<AppPlacements>>,
): readonly StoredApp[] {
  return [...new Set([...apps.keys(), ...placed.keys()])].map((name) => {
    const app = apps.get(name);
    const own = placed.get(name);
    const versions = { app: app?.version ?? 0, placed: own?.version ?? 0 };
    return { name, app: app?.value, placed: own?.value ?? noPlacements, versions };
  });
}
