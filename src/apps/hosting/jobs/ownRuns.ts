import type { WriteOutcome } from '../../../store/records/index.ts';
import { releaseOf } from '../app.ts';
import type { AppRecords, Stored } from '../appRecords.ts';
import type { InstanceReport, Run } from '../instance.ts';
import { awaitsFolder } from './keeper.ts';

/** A conversion, or a peer of an earlier version, has dropped it. No runner reports such a run any more. */
const releaseIsGone = 'its release is no longer kept';

/** One start of a peer. */
export interface Boot {
  readonly peer: string;
  readonly bootId: string;
}

/** Begins the runs that were placed on this peer, each once (HOST-2), and writes how they end. */
export class OwnRuns {
  readonly #self: Boot;
  readonly #records: AppRecords;
  readonly #changed: () => void;
  /** The runs that the peer has begun since its start. One that no longer runs must not begin again. */
  readonly #begun = new Map<string, 'runs' | 'cancelled' | 'cutOff'>();
  /** The runs with a write in progress. */
  readonly #busy = new Set<string>();

  /** `changed` is called after a write has changed the records. */
  constructor(self: Boot, records: AppRecords, changed: () => void) {
    this.#self = self;
    this.#records = records;
    this.#changed = changed;
  }

  /** The runs that should be running, by application and name. */
  get names(): ReadonlySet<string> {
    return new Set([...this.#begun].flatMap(([name, state]) => (state === 'runs' ? [name] : [])));
  }

  /** Stops all runs after this peer was cut off, because the others consider them lost. */
  stop(): void {
    for (const name of this.#begun.keys()) this.#begun.set(name, 'cutOff');
  }

  /** Reconciles the runs with the records and the runner's report. */
  follow({ apps, hosts }: Stored, instances: readonly InstanceReport[]): void {
    const { peer, bootId } = this.#self;
    // With a report that has an earlier boot id, the manager would consider a new run lost.
    const isKnown = hosts.some((host) => host.peer === peer && host.life === bootId);
    const going = new Set<string>();

    for (const stored of apps)
      for (const run of stored.placed.runs) {
        if (run.peer !== peer) continue;

        const name = `${stored.name} ${run.id}`;
        if (
          run.state === 'placed' &&
          isKnown &&
          run.cancellation === undefined &&
          !awaitsFolder(stored.name, run, hosts)
        )
          this.#write(name, (done) => this.#records.begin(stored, run, bootId, done));
        if (run.state !== 'begun') continue;

        going.add(name);
        if (run.life === bootId && !this.#begun.has(name)) this.#begun.set(name, 'runs');

        const report = instances.find((one) => one.app === stored.name && one.id === run.id);
        const isRunning = this.#begun.get(name) === 'runs' && report?.state !== 'ended';
        if (isRunning && run.cancellation !== undefined) this.#begun.set(name, 'cancelled');

        const lacksRelease = stored.app !== undefined && releaseOf(stored.app, run.release) === undefined;
        const problem = this.#endOf(name, run, report) ?? (lacksRelease && !report ? releaseIsGone : undefined);
        if (problem !== undefined) this.#write(name, (done) => this.#records.end(stored, run, problem, done));
      }

    for (const name of this.#begun.keys()) if (!going.has(name)) this.#begun.delete(name);
  }

  /** Returns the outcome of a run: empty after a success, undefined while its process may exist (OPS-3). */
  #endOf(name: string, run: Run, report: InstanceReport | undefined): string | undefined {
    const state = this.#begun.get(name);
    if (state === 'cutOff') return report === undefined ? 'its peer was cut off' : undefined;
    if (state === 'cancelled') return report === undefined ? run.cancellation : undefined;

    return report?.state === 'ended' ? report.problem : undefined;
  }

  /** A refused write is retried in the next pass, not at once: a store without a majority refuses immediately. */
  #write(name: string, write: (done: (written: WriteOutcome) => void) => void): void {
    if (this.#busy.has(name)) return;
    this.#busy.add(name);
    write((written) => {
      this.#busy.delete(name);
      if (written === 'done') this.#changed();
    });
  }
}
