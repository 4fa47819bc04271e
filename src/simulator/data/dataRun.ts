import { copiesWanted, idOfRecord, type Replicated } from '../../apps/hosting/index.ts';
import { AssertionError } from '../../foundation/base/index.ts';
import { Universe } from '../../foundation/world/simulated/index.ts';
import type { Answer, Command } from '../../store/command/index.ts';
import { putOf, systemRecords } from '../../store/records/index.ts';
import type { Seen } from '../coverage.ts';
import type { RunOptions, RunReport } from '../run.ts';
import type { Step } from '../step.ts';
import { DataMachine, type DataNetwork, type DataServer, dataName } from './dataMachine.ts';
import { RecordModel } from './recordModel.ts';

const chaosMs = 90_000;
const faultPauseMsMax = 9_000;
const faultMsMax = 15_000;
/** After the last fault the data must have a named standby and accept commits within this time. */
const quietMsMax = 120_000;

/** Returns after it has begun a fault. */
export type Fault = () => void;

/** One run with the copies of a database or a volume. Its faults follow from the seed alone, so a script has no steps. */
export abstract class DataRun implements DataNetwork {
  abstract readonly kind: Replicated['kind'];
  readonly universe: Universe;
  readonly machines: readonly DataMachine[];
  readonly slowShare: number = 0.004;
  protected readonly violations = new Set<string>();
  protected readonly seen = new Set<Seen>();
  /** The machines that were full or needed a new copy since they were last named. A decision may rest on an old report of that. */
  readonly droppedOut = new Set<string>();
  /** The record in the store. */
  protected record: Replicated | undefined;
  protected commits = 0;
  readonly #name: string;
  readonly #seed: number;
  readonly #records = new RecordModel();
  #outages = 0;
  #faults = 0;

  constructor(name: string, { seed, peers }: { readonly seed: number; readonly peers: number }, options: RunOptions) {
    this.#name = name;
    this.#seed = seed;
    this.universe = new Universe({ seed, trace: options.trace, until: options.until });
    this.machines = Array.from({ length: peers }, (_, i) => new DataMachine(`p${i + 1}`, this));
  }

  abstract startServer(machine: DataMachine): DataServer;

  /** Checks that the primary and the named standby of the record have all acknowledged commits. */
  protected abstract checkCopies(): void;

  /** Returns the faults that only this kind of data has, by name. */
  protected abstract faultsOf(machine: DataMachine, lastsMs: number): Readonly<Record<string, Fault>>;

  steps(): readonly Step[] {
    return [];
  }

  follow(): void {
    this.improvise();
  }

  improvise(): void {
    try {
      this.runFaults();
    } catch (error) {
      if (!(error instanceof AssertionError)) throw error;
      this.violations.add(error.message);
    }
  }

  protected runFaults(): void {
    const { universe } = this;
    for (const machine of this.machines) machine.start();

    while (universe.nowMs < chaosMs && !universe.isStopped) {
      universe.runFor(universe.random.below(faultPauseMsMax));
      this.#inject();
    }

    universe.runFor(faultMsMax);
    const before = this.commits;
    const isWell = (): boolean => this.commits > before + 20 && Boolean(this.record?.sync);
    universe.runFor(quietMsMax, isWell);
    if (!isWell())
      this.violations.add(`liveness: no commits with a named standby ${quietMsMax / 1_000} s after the faults`);
  }

  report(): RunReport {
    const { nowMs: simulatedMs, isStopped, trace } = this.universe;
    return {
      scenario: this.#name,
      seed: this.#seed,
      violations: isStopped ? [] : [...this.violations].slice(0, 1),
      seen: [...this.seen],
      operations: this.commits,
      faults: this.#faults,
      simulatedMs,
      isStopped,
      traceHash: trace.hash,
      trace: trace.lines(),
    };
  }

  execute(command: Command): Answer | undefined {
    if (this.#outages > 0) return undefined;

    const answer = this.#records.execute(command, this.universe.nowMs);
    const ref = systemRecords.data.at(idOfRecord({ kind: this.kind, name: dataName } as Replicated));
    const isDecision = command.kind === 'transaction' && command.checks.some(({ key }) => key === ref.key);
    if (answer.kind !== 'executed' || !isDecision) return answer;

    const record = this.#records.read(ref) as Replicated;
    this.#checkAlone(record);
    this.#onDecision(record);

    return answer;
  }

  machineOf(peer: string): DataMachine {
    return this.machines.find(({ name }) => name === peer)!;
  }

  /** Writes the record as an operator does. */
  protected replaceRecord(record: Replicated): void {
    this.#records.execute(putOf(systemRecords.data.at(idOfRecord(record)), record), this.universe.nowMs);
    this.#onDecision(record);
  }

  #checkAlone({ isAlone, primary }: Replicated): void {
    const sync = this.record?.sync;
    if (!isAlone || !sync || this.machines.length < copiesWanted || this.droppedOut.has(sync)) return;

    this.violations.add(`PG-21: ${primary} goes on without ${sync}, which can catch up`);
  }

  #onDecision(record: Replicated): void {
    const { term, primary, sync, next, isAlone, isMoving, copies } = record;
    this.universe.note('', 'record', () => JSON.stringify({ term, primary, sync, next, isAlone, isMoving, copies }));
    if (term > 1) this.seen.add(`${this.kind} failover`);

    if (record.sync !== this.record?.sync) this.droppedOut.delete(record.sync);

    this.record = record;
    this.checkCopies();
  }

  #inject(): void {
    const { universe, machines } = this;
    const { random } = universe;
    const role = random.pick([this.record?.primary, this.record?.primary, this.record?.sync, '']);
    const one = machines.find(({ name }) => name === role) ?? random.pick(machines);
    const others = machines.filter((other) => other !== one).map(({ name }) => name);
    const lastsMs = random.below(faultMsMax);

    const during = (set: (isOn: boolean) => void): void => {
      set(true);
      universe.after(lastsMs, () => set(false));
    };

    const cut = (peers: readonly string[], isFromStore: boolean) => () =>
      during((isOn) => {
        if (isFromStore) one.hasStore = !isOn;
        for (const peer of peers) one.cutFrom[isOn ? 'add' : 'delete'](peer);
      });

    const crash = (victims: readonly DataMachine[]) => () =>
      during((isOn) => victims.map((victim) => (isOn ? (victim.boot = undefined) : victim.start())));
    const faults = {
      crash: crash([one]),
      blackout: crash(machines),
      ...this.faultsOf(one, lastsMs),
      'cut from all': cut(others, true),
      'cut from the store': cut([], true),
      'cut from the copies': cut(others, false),
      'cut from one copy': cut([random.pick(others)], false),
      pause: () => during((isOn) => void (one.isPaused = isOn)),
      'full disk': () => during((isOn) => void (one.isFull = isOn)),
      'store without a majority': () => during((isOn) => void (this.#outages += isOn ? 1 : -1)),
      stop: () =>
        during((isOn) => {
          if (isOn && one.boot !== undefined) one.boot.peer.isLeaving = true;
          if (isOn) return;
          one.boot = undefined;
          one.start();
        }),
    };

    const [name, inject] = random.pick(Object.entries(faults));
    universe.note(one.name, 'fault', () => `${name} for ${lastsMs} ms`);
    inject();
    this.#faults++;
  }
}
