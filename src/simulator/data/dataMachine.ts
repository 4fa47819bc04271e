import {
  type DataOrder,
  DataPeer,
  type MachineData,
  type Replicated,
  servedKindOf,
  type VolumeState,
} from '../../apps/hosting/index.ts';
import type { Random } from '../../foundation/base/index.ts';
import { featureLevel } from '../../foundation/membership/index.ts';
import type { Universe } from '../../foundation/world/simulated/index.ts';
import type { Answer, Command } from '../../store/command/index.ts';
import { RecordClient } from '../../store/records/index.ts';
import type { Call } from '../../store/router/index.ts';

export const dataName = 'shop.db';
const stepMs = 100;
/** Other peers notice the silence of a peer after up to this time. */
const detectionMsMax = 3_500;

export interface DataNetwork {
  readonly universe: Universe;
  readonly kind: Replicated['kind'];
  readonly machines: readonly DataMachine[];
  /** The share of the messages to and from the store that may take longer than their timeout. */
  readonly slowShare: number;
  readonly droppedOut: Set<string>;
  startServer(machine: DataMachine): DataServer;
  /** Returns undefined while the store has no majority. */
  execute(command: Command): Answer | undefined;
}

/** The server of the data on a machine, from its boot to its crash. */
export interface DataServer {
  report(): Pick<MachineData, 'databases' | 'volumes'> & Partial<Pick<MachineData, 'claims'>>;
  follow(order: DataOrder): void;
  step(): void;
}

/** A machine with the real `DataPeer`, and the server of a database or a volume. */
export class DataMachine {
  readonly name: string;
  readonly random: Random;
  readonly #network: DataNetwork;
  isFull = false;
  isPaused = false;
  /** Whether it reaches the store, and the peers whose servers it cannot reach. */
  hasStore = true;
  readonly cutFrom = new Set<string>();
  /** Undefined while the machine is down. */
  boot: { readonly peer: DataPeer; readonly server: DataServer } | undefined;
  #heardUntilMs = 0;

  constructor(name: string, network: DataNetwork) {
    this.name = name;
    this.random = network.universe.random.fork();
    this.#network = network;
  }

  start(): void {
    if (this.boot !== undefined) return;

    const server = this.#network.startServer(this);
    const records: RecordClient = new RecordClient((call) => this.#send(call, records));
    const specs = [{ kind: servedKindOf(this.#network), name: dataName, memoryBytes: 0, isolation: 'any' }] as const;
    const peer = new DataPeer({
      name: this.name,
      records,
      nowMs: () => this.nowMs(),
      wallMs: () => this.nowMs(),
      newId: () => this.random.hex(8),
      machines: () => new Map(this.#network.machines.map(({ name }) => [name, name])),
      level: () => featureLevel,
      specs: () => specs,
      report: () => this.#report(server),
      readMembers: (done) => done(this.#members),
      follow: (order) => server.follow(order),
    });

    this.boot = { peer, server };
    const reconcile = (): void => peer.reconcile((hasChanged) => this.after(hasChanged ? 0 : peer.pauseMs, reconcile));
    const step = (): void => {
      if (this.hasStore) this.#heardUntilMs = this.nowMs() + stepMs * 2 + this.random.below(detectionMsMax);
      server.step();
      this.after(stepMs, step);
    };

    this.after(this.random.below(stepMs), step);
    this.after(this.random.below(stepMs), reconcile);
  }

  nowMs(): number {
    return this.#network.universe.nowMs;
  }

  /** Whether another machine would get a message now, if it runs. */
  reaches(other: DataMachine): boolean {
    return !other.isPaused && !this.cutFrom.has(other.name) && !other.cutFrom.has(this.name);
  }

  get #members() {
    const alive = this.#network.machines.filter((one) => one === this || one.#heardUntilMs > this.nowMs());
    return alive.map(({ name }) => ({ peer: name, zone: '', machine: name }));
  }

  #report(server: DataServer): MachineData {
    const states = server.report();
    const [copy] = Object.values<VolumeState>({ ...states.databases, ...states.volumes });
    const needsCopy = copy?.role === 'copying' || copy?.lineage === '' || copy?.defect !== undefined;

    if (this.isFull || needsCopy) this.#network.droppedOut.add(this.name);

    return {
      relay: this.name,
      freeBytes: this.isFull ? 0 : 2 ** 40,
      majors: [17],
      architecture: '',
      hasBackupFolder: false,
      folders: {},
      claims: {},
      ...states,
    };
  }

  /** A request may be executed long after its caller has given up or crashed. */
  #send({ command, timeoutMs, tag }: Omit<Call, 'reply'>, records: RecordClient): void {
    const { random } = this;
    const delayOf = (): number =>
      random.chance(this.#network.slowShare) ? random.below(2 * timeoutMs) : random.between(1, 30);
    const thereMs = delayOf();
    const backMs = delayOf();
    let answer: Answer | undefined;
    if (this.hasStore) this.#network.universe.after(thereMs, () => void (answer = this.#network.execute(command)));

    const giveUp = (): void => records.onReply({ kind: 'refused', tag, reason: 'timeout' });
    if (thereMs + backMs >= timeoutMs) return this.after(timeoutMs, giveUp);

    this.after(thereMs + backMs, () => {
      if (answer !== undefined && this.hasStore) records.onReply({ kind: 'done', tag, answer });
      else this.after(random.below(timeoutMs), giveUp);
    });
  }

  /** A crash drops the callback, and a pause delays it. */
  after(delayMs: number, run: () => void): void {
    const { boot } = this;
    this.#network.universe.after(delayMs, () => {
      if (this.boot !== boot) return;
      if (this.isPaused) this.after(stepMs * (1 + this.random.fraction()), run);
      else run();
    });
  }
}
