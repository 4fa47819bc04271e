import { type PostgresHost, PostgresModel } from '../models/index.ts';
import type { DataMachine, DataServer } from './dataMachine.ts';
import { DataRun, type Fault } from './dataRun.ts';

/** One run of the scenario `postgres`. */
export class PostgresRun extends DataRun {
  readonly kind = 'database';
  readonly #hosts = new Map<string, PostgresHost>();
  /** The server of each machine's last boot. */
  readonly #models = new Map<DataMachine, PostgresModel>();
  /** The acknowledged commit with the highest position. Its log has all earlier ones. */
  #last = { position: 0, entry: undefined as number | undefined };
  #entries = 0;
  /** By machine: the term in which its standby says that the primary has lost pages. */
  readonly #alarms = new Map<DataMachine, number | undefined>();

  startServer(machine: DataMachine): DataServer {
    const host = this.#hosts.get(machine.name) ?? this.#newHost(machine);
    const model = new PostgresModel(host);
    this.#hosts.set(machine.name, host);
    this.#models.set(machine, model);

    let id: string | undefined;
    return {
      step: () => model.step(),
      report: () => {
        const { state } = model;
        const alarm = state?.term === this.#alarms.get(machine) && { lostByPrimary: 'base/5/16384' };

        return { databases: id && state ? { [id]: { ...state, ...alarm } } : {} };
      },
      follow: ({ databases: [order] }) => {
        id = order?.record.id;
        if (order !== undefined) model.follow(order);
      },
    };
  }

  protected faultsOf(machine: DataMachine): Readonly<Record<string, Fault>> {
    return {
      'crash of PostgreSQL': () => this.#modelOn(machine)?.stop(),
      'pages that the primary has lost': () =>
        this.#alarms.set(this.universe.random.pick(this.machines), this.record?.term),
    };
  }

  #newHost(machine: DataMachine): PostgresHost {
    return {
      name: machine.name,
      random: machine.random,
      disk: undefined,
      get isFull() {
        return machine.isFull;
      },
      nowMs: () => machine.nowMs(),
      newEntry: () => ++this.#entries,
      onAcknowledged: (term, log, position) => this.#onAcknowledged(term, log, position),
      reach: (peer) => (machine.reaches(this.machineOf(peer)) ? this.#modelOn(this.machineOf(peer)) : undefined),
    };
  }

  #modelOn(machine: DataMachine): PostgresModel | undefined {
    return machine.boot && this.#models.get(machine);
  }

  #onAcknowledged(term: number, log: readonly number[], position: number): void {
    this.commits++;
    const last = this.#last;
    if (position > last.position) this.#last = { position, entry: log[position - 1] };
    if (position > last.position && log[last.position - 1] !== last.entry)
      this.violations.add(`PG-2: the primary of term ${term} lacks a commit that was acknowledged before`);

    // A reply may leave a former primary late, but only for a commit that its successor has.
    const current = this.record!;
    if (term !== current.term && this.#logOf(current.primary)[position - 1] !== log[position - 1])
      this.violations.add(`PG-2: the primaries of the terms ${term} and ${current.term} acknowledge at once`);
    if (this.machines.some((machine) => this.#modelOn(machine)?.isTrap)) this.seen.add('standby with another history');
    this.checkCopies();
  }

  protected checkCopies(): void {
    const { primary, sync, term } = this.record!;
    const { position, entry } = this.#last;
    if (this.#logOf(primary)[position - 1] !== entry)
      this.violations.add(`PG-2: ${primary}, the primary of term ${term}, lacks an acknowledged commit`);
    if (sync !== '' && this.#logOf(sync)[position - 1] !== entry)
      this.violations.add(`PG-3, PG-4: ${sync}, the named standby of term ${term}, lacks an acknowledged commit`);
  }

  #logOf(peer: string): readonly number[] {
    return this.#hosts.get(peer)?.disk?.log ?? [];
  }
}
