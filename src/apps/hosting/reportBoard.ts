import type { Command } from '../../store/command/index.ts';
import { type Mirrored, putOf, type RecordClient, type RecordFamily, RecordMirror } from '../../store/records/index.ts';
import { reportKeptMs } from './limits.ts';

/** The records of one kind of report. */
export interface ReportKind<Report> {
  /** Each peer repeats its report here, so the number of changes grows with the number of peers. */
  readonly reports: RecordFamily<Report>;
  /** The same without figures. A peer writes here only when its state changes. */
  readonly states: RecordFamily<Report>;
  /** Returns a report with zeros for the numbers that change all the time. */
  withoutFigures(report: Report): Report;
}

/**
 * Writes the report of this peer, and reads those of all. Only the few peers that decide read the figures; all others
 * read the states, which cost no rows while nothing changes.
 */
export class ReportBoard<Report extends { readonly peer: string }> {
  readonly #records: RecordClient;
  readonly #kind: ReportKind<Report>;
  readonly #reports: RecordMirror<Report>;
  readonly #states: RecordMirror<Report>;
  #knownStates: Mirrored<Report> = new Map();
  #written = { text: '', atMs: Number.NEGATIVE_INFINITY };

  constructor(records: RecordClient, kind: ReportKind<Report>) {
    this.#records = records;
    this.#kind = kind;
    this.#reports = new RecordMirror(records, kind.reports);
    this.#states = new RecordMirror(records, kind.states);
  }

  /** `done` gets the reports by peer, or undefined if they cannot be read now. */
  read(withFigures: boolean, done: (reports: Mirrored<Report> | undefined) => void): void {
    if (!withFigures) {
      this.#reports.clear();
      return this.#states.read((states) => {
        this.#knownStates = states ?? this.#knownStates;
        done(states);
      });
    }
    this.#states.readWith(this.#reports, (found) => {
      if (found === undefined) return done(undefined);
      const [states, reports] = found;
      this.#knownStates = states;
      this.#removeExpired(states, reports);
      done(reports);
    });
  }

  /** Writes a change of state at once, and otherwise the figures if the last write is `everyMs` old. */
  write(report: Report, nowMs: number, everyMs: number): void {
    const { reports, states, withoutFigures } = this.#kind;
    const state = withoutFigures(report);
    const text = JSON.stringify(state);
    const hasChanged = text !== this.#written.text;
    if (!hasChanged && nowMs - this.#written.atMs < everyMs) return;

    this.#written = { text, atMs: nowMs };
    const expiry = { kind: 'after', afterMs: reportKeptMs } as const;
    const put = { ...putOf(reports.at(report.peer), report), expiry };

    // An earlier write may be lost, or the state removed.
    const isStored = !hasChanged && text === JSON.stringify(this.#knownStates.get(report.peer)?.value);
    if (isStored) this.#records.call(put, () => undefined);
    else this.#records.commit([], [put, putOf(states.at(report.peer), state)], () => undefined);
  }

  /** A state ends with the report of its peer. */
  #removeExpired(stored: Mirrored<Report>, reported: Mirrored<Report>): void {
    const { reports, states } = this.#kind;
    const gone = [...stored.keys()].filter((peer) => !reported.has(peer));
    if (gone.length === 0) return;
    const checks = gone.map((peer) => ({ record: reports.at(peer), version: 0 }));
    const remove: Command = { kind: 'delete', keys: gone.map((peer) => states.at(peer).key) };
    this.#records.commit(checks, [remove], () => undefined);
  }
}
