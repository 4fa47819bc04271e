import { AssertionError } from '../../base/index.ts';
import type { Answer, Command } from '../../command/index.ts';
import type { Database } from '../../hosting/index.ts';
import { systemRecords } from '../../records/index.ts';
import { Universe } from '../../world/simulated/index.ts';
import type { Seen } from '../coverage.ts';
import type { RunOptions, RunReport } from '../run.ts';
import type { Step } from '../step.ts';
import { DataMachine, type DataNetwork, databaseName } from './dataMachine.ts';
import { RecordModel } from './recordModel.ts';

const chaosMs = 90_000;
const faultPauseMsMax = 9_000;
const faultMsMax = 15_000;
/** After the last fault the database must have a named standby and accept commits within this time. */
const quietMsMax = 120_000;

/** One run of the scenario `postgres`. Its faults follow from the seed alone, so a script has no steps. */
export class DataRun implements DataNetwork {
  readonly universe: Universe;
  readonly machines: readonly DataMachine[];
  readonly #name: string;
  readonly #seed: number;
  readonly #records = new RecordModel();
  readonly #violations = new Set<string>();
  readonly #seen = new Set<Seen>();
  /** The acknowledged commit with the highest position. Its log has all earlier ones. */
  #last = { position: 0, entry: undefined as number | undefined };
  #database: Database | undefined;
  #outages = 0;
  #entries = 0;
  #commits = 0;
  #faults = 0;

  constructor(name: string, { seed, peers }: { readonly seed: number; readonly peers: number }, options: RunOptions) {
    this.#name = name;
    this.#seed = seed;
    this.universe = new Universe({ seed, trace: options.trace, until: options.until });
    this.machines = Array.from({ length: peers }, (_, i) => new DataMachine(`p${i + 1}`, this));
  }

  steps(): readonly Step[] {
    return [];
  }

  follow(): void {
    this.improvise();
  }

  improvise(): void {
    try {
      this.#runFaults();
    } catch (error) {
      if (!(error instanceof AssertionError)) throw error;
      this.#violations.add(error.message);
    }
  }

  #runFaults(): void {
    const { universe } = this;
    while (universe.nowMs < chaosMs && !universe.isStopped) {
      universe.runFor(universe.random.below(faultPauseMsMax));
      this.#inject();
    }

    universe.runFor(faultMsMax);
    const before = this.#commits;
    const isWell = (): boolean => this.#commits > before + 20 && Boolean(this.#database?.sync);
    universe.runFor(quietMsMax, isWell);
    if (!isWell())
      this.#violations.add(`liveness: no commits with a named standby ${quietMsMax / 1_000} s after the faults`);
  }

  report(): RunReport {
    const { nowMs: simulatedMs, isStopped, trace } = this.universe;
    return {
      scenario: this.#name,
      seed: this.#seed,
      violations: isStopped ? [] : [...this.#violations].slice(0, 1),
      seen: [...this.#seen],
      operations: this.#commits,
      faults: this.#faults,
      simulatedMs,
      isStopped,
      traceHash: trace.hash,
      trace: trace.lines(),
    };
  }

  newEntry(): number {
    return ++this.#entries;
  }

  execute(command: Command): Answer | undefined {
    if (this.#outages > 0) return undefined;

    const answer = this.#records.execute(command, this.universe.nowMs);
    const record = systemRecords.data.at(`database/${databaseName}`);
    const isDecision = command.kind === 'transaction' && command.checks.some(({ key }) => key === record.key);
    if (answer.kind !== 'executed' || !isDecision) return answer;

    const database = this.#records.read(record) as Database;
    const { term, primary, sync, next, isAlone, isMoving, copies } = database;
    this.universe.note('', 'record', () => JSON.stringify({ term, primary, sync, next, isAlone, isMoving, copies }));
    if (term > 1) this.#seen.add('database failover');
    this.#database = database;
    this.#checkCopies();
    return answer;
  }

  onAcknowledged(term: number, log: readonly number[], position: number): void {
    this.#commits++;
    const last = this.#last;
    if (position > last.position) this.#last = { position, entry: log[position - 1] };
    if (position > last.position && log[last.position - 1] !== last.entry)
      this.#violations.add(`PG-2: the primary of term ${term} lacks a commit that was acknowledged before`);

    // A reply may leave a former primary late, but only for a commit that its successor has.
    const current = this.#database!;
    if (term !== current.term && this.#logOf(current.primary)[position - 1] !== log[position - 1])
      this.#violations.add(`PG-2: the primaries of the terms ${term} and ${current.term} acknowledge at once`);
    if (this.machines.some(({ boot }) => boot?.server.isTrap)) this.#seen.add('standby with another history');
    this.#checkCopies();
  }

  #checkCopies(): void {
    const { primary, sync, term } = this.#database!;
    const { position, entry } = this.#last;
    if (this.#logOf(primary)[position - 1] !== entry)
      this.#violations.add(`PG-2: ${primary}, the primary of term ${term}, lacks an acknowledged commit`);
    if (sync !== '' && this.#logOf(sync)[position - 1] !== entry)
      this.#violations.add(`PG-3, PG-4: ${sync}, the named standby of term ${term}, lacks an acknowledged commit`);
  }

  #logOf(peer: string): readonly number[] {
    return this.machines.find(({ name }) => name === peer)?.disk?.log ?? [];
  }

  #inject(): void {
    const { universe, machines } = this;
    const { random } = universe;
    const role = random.pick([this.#database?.primary, this.#database?.primary, this.#database?.sync, '']);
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
      'crash of PostgreSQL': () => one.boot?.server.stop(),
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
