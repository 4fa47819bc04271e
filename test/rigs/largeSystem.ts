import { newApp, type Runner, withRelease } from '../../src/apps/hosting/index.ts';
import { assert, type Bytes, parse, Random } from '../../src/foundation/base/index.ts';
import { nameOfPeer } from '../../src/foundation/membership/index.ts';
import type { SimulatedHost } from '../../src/foundation/world/simulated/index.ts';
import { program } from '../../src/simulator/apps/appOperators.ts';
import { SimulatedRunner } from '../../src/simulator/apps/simulatedRunner.ts';
import { Stage } from '../../src/simulator/apps/stage.ts';
import { type AppMachines, SimulatedSystem } from '../../src/simulator/simulatedSystem.ts';
import { answerIn } from '../../src/simulator/workloads/actor.ts';
import type { CellReport } from '../../src/store/cell/index.ts';
import { type Answer, type Command, operationResult } from '../../src/store/command/index.ts';
import { putOf, RecordClient, RecordMirror, systemRecords } from '../../src/store/records/index.ts';

export interface SystemSize {
  readonly peers: number;
  /** Each peer gets one range of keys, which is split into this many cells. */
  readonly cellsPerPeer: number;
  readonly apps: number;
}

/** Rates for each running peer, per second. */
export interface IdleLoad {
  readonly frames: number;
  readonly rows: number;
}

const pollMs = 500;
const timeoutMs = 10_000;
/** The limit for each phase. */
const phaseMsMax = 300_000;
/** The interval at which a peer of a system with TLS reads the records about peers. */
const peerReadMs = 1_000;
const behaviour = { startMs: 1_500, stopMs: 1_000, runMs: 0 };

/** A simulated system of any size, with cells, applications and the records of TLS, but without clients. */
export class LargeSystem implements AppMachines {
  readonly subject: SimulatedSystem;
  readonly #size: SystemSize;
  readonly #random: Random;
  readonly #stage = new Stage();
  readonly #runners = new Map<string, SimulatedRunner>();
  /** The number of records about peers that each peer has read last. */
  readonly #knownPeers = new Map<string, number>();
  #rows = 0;

  constructor(size: SystemSize, seed: number) {
    this.#size = size;
    this.#random = new Random(seed);
    const onRead = (result: Bytes): void => void (this.#rows += rowsIn(result));
    this.subject = new SimulatedSystem({
      seed,
      peers: size.peers,
      reads: 'lease',
      machines: this,
      onRead,
      loops: { copies: 3 },
    });
  }

  begin(host: SimulatedHost): Runner {
    const runner = new SimulatedRunner({
      peer: host.name,
      stage: this.#stage,
      behaviour,
      hasRoom: () => true,
      nowMs: () => this.subject.nowMs,
      after: (delayMs, run) => this.subject.after(delayMs, run),
    });
    this.#runners.set(host.name, runner);
    return runner;
  }

  end({ name }: SimulatedHost): void {
    this.#runners.get(name)?.end();
  }

  /** Lets the peers join, creates the cells and deploys the applications. Throws if a phase does not end. */
  form(onPhase: (name: string) => void = () => undefined): void {
    const { subject } = this;
    const { peers, cellsPerPeer, apps } = this.#size;
    const until = (name: string, isDone: () => boolean): void => {
      this.#runUntil(name, isDone);
      onPhase(name);
    };

    until('the peers have joined', () => subject.isWhole() && subject.disagreements().length === 0);
    let open = peers;
    this.#spread(0, () => open--);
    until('the ranges are spread', () => open === 0);
    open = peers;
    for (let range = 0; range < peers; range++) this.#split(range, 1, () => open--);
    until('the cells are split', () => open === 0 && subject.cells === peers * cellsPerPeer);
    for (const host of subject.hosts) this.#followPeers(host);
    for (let i = 0; i < apps; i++) this.#deploy(`app${i}`);
    until('the applications run', () => this.#isHealthy());
  }

  /** Measures the messages and the rows of the store that peers read while nothing happens. */
  measureIdle(forMs: number): IdleLoad {
    const { universe } = this.subject;
    const frames = universe.network.framesSent;
    const rows = this.#rows;
    universe.runFor(forMs);
    const peerSeconds = (this.#running.length * forMs) / 1_000;
    return { frames: (universe.network.framesSent - frames) / peerSeconds, rows: (this.#rows - rows) / peerSeconds };
  }

  /**
   * Crashes peers at once and for good: the leader of the records, and random others. No cell loses its majority,
   * because only an operator can repair that. Returns the number of cells that lose a copy.
   */
  crash(count: number): number {
    const cells = this.subject.allLeaders();
    const manager = nameOfPeer(cells.find(({ to }) => to === undefined)!.leader!);
    const hit = new Set<CellReport>();
    let candidates = this.#running.map(({ name }) => name);

    for (let i = 0; i < count; i++) {
      assert(candidates.length > 0, 'too few peers can crash without a loss of quorum');
      const name = i === 0 ? manager : this.#random.pick(candidates);
      const own = cells.filter((cell) => membersOf(cell).includes(name));
      const spared = new Set([name, ...own.flatMap(membersOf)]);
      candidates = candidates.filter((other) => !spared.has(other));
      for (const cell of own) hit.add(cell);
      this.subject.crash(this.#running.find((host) => host.name === name)!);
    }

    return hit.size;
  }

  /** Runs until each cell has three members that run, each application its instances, and all views agree. */
  heal(): void {
    this.#runUntil('the system has healed', () => this.#isHealthy());
  }

  /** The number of cells that the least informed peer knows. */
  get cellsKnown(): number {
    return Math.min(
      ...this.subject.witnesses().flatMap(({ host, cellsKnown }) => (host.isRunning ? [cellsKnown] : [])),
    );
  }

  get #running(): readonly SimulatedHost[] {
    return this.subject.hosts.filter(({ isRunning }) => isRunning);
  }

  #isHealthy(): boolean {
    const { subject } = this;
    const { peers, apps } = this.#size;
    const ready = Array.from({ length: apps }, (_, i) => this.#stage.ready(`app${i}`, program.name));
    return (
      ready.every((count) => count === program.instances.min) &&
      this.#running.every(({ name }) => this.#knownPeers.get(name) === peers) &&
      subject.isWhole() &&
      subject.systems().size === 1 &&
      subject.disagreements().length === 0
    );
  }

  #runUntil(name: string, isDone: () => boolean): void {
    const { universe, log, refusals } = this.subject;
    const untilMs = universe.nowMs + phaseMsMax;
    do {
      assert(universe.nowMs < untilMs, () => `not within ${phaseMsMax} ms: ${name}`);
      universe.runFor(pollMs);
      for (const { fault } of universe.faults) throw fault.error;
      const [violation] = [...log.violations, ...refusals];
      assert(violation === undefined, () => violation!);
    } while (!isDone());
  }

  /** Splits off one range after the other. Each moves to its own peer and two random ones, and then calls `done`. */
  #spread(range: number, done: () => void): void {
    const names = this.subject.hosts.map(({ name }) => name);
    const wanted = new Set([names[range]!]);
    while (wanted.size < 3) wanted.add(this.#random.pick(names));

    const place = (): void => this.#place(keyOf(range, 0), [...wanted], done);
    if (range === names.length - 1) return place();

    this.#insist({ kind: 'border', at: keyOf(range + 1, 0) }, names[0]!, () => {
      place();
      this.#spread(range + 1, done);
    });
  }

  /** Gives a cell these members, one at a time. */
  #place(at: string, wanted: readonly string[], done: () => void): void {
    const again = (): void => this.subject.after(pollMs, () => this.#place(at, wanted, done));
    const cell = this.subject.leaders().find(({ from }) => from === at);
    if (cell === undefined) return again();

    const members = membersOf(cell);
    const to = wanted.find((name) => !members.includes(name));
    const from = members.find((name) => !wanted.includes(name));
    if (to === undefined || from === undefined) return done();

    this.subject.ask(
      { kind: 'arrange', at, wish: { kind: 'move', from, to } },
      timeoutMs,
      again,
      nameOfPeer(cell.leader),
    );
  }

  #split(range: number, part: number, done: () => void): void {
    if (part === this.#size.cellsPerPeer) return done();
    const via = this.subject.hosts[range]!.name;
    this.#insist({ kind: 'border', at: keyOf(range, part) }, via, () => this.#split(range, part + 1, done));
  }

  #insist(command: Command, via: string, done: () => void): void {
    this.subject.ask(
      command,
      timeoutMs,
      (reply) => {
        if (answerIn(reply)?.kind === 'ok') done();
        else this.subject.after(pollMs, () => this.#insist(command, via, done));
      },
      via,
    );
  }

  #recordsOf({ name }: SimulatedHost): RecordClient {
    const records: RecordClient = new RecordClient(({ command, timeoutMs: limitMs, tag }) => {
      this.subject.askRecords(
        name,
        command,
        limitMs,
        (reply) => reply !== 'lost' && records.onReply({ ...reply, tag }),
      );
    });
    return records;
  }

  #write(records: RecordClient, command: Command): void {
    records.call(command, (answer) => answer ?? this.subject.after(pollMs, () => this.#write(records, command)));
  }

  #deploy(name: string): void {
    const content = { services: [program], jobs: [], prepare: '', files: '', bytes: 0, secrets: {} };
    const app = withRelease(newApp(name), content, this.subject.nowMs);
    this.#write(this.#recordsOf(this.#random.pick(this.#running)), putOf(systemRecords.apps.at(name), app));
  }

  /** Writes and reads the records as a peer with TLS does. Simulated links are not encrypted. */
  #followPeers(host: SimulatedHost): void {
    const records = this.#recordsOf(host);
    const own = { name: host.name, login: this.#random.hex(32), publicKey: this.#random.hex(62) };
    this.#write(records, putOf(systemRecords.peers.at(this.#random.hex(32)), own));

    const authority = new RecordMirror(records, systemRecords.authority);
    const peers = new RecordMirror(records, systemRecords.peers);
    const read = (): void => {
      if (!host.isRunning) return;
      authority.readWith(peers, (found) => found && this.#knownPeers.set(host.name, found[1].size));
      this.subject.after(peerReadMs, read);
    };

    this.subject.after(this.#random.below(peerReadMs), read);
  }
}

function keyOf(range: number, part: number): string {
  if (range + part === 0) return '';
  return `${String(range).padStart(4, '0')}/${String(part).padStart(4, '0')}`;
}

function membersOf({ members }: CellReport): readonly string[] {
  return members.map(({ id }) => nameOfPeer(id));
}

function rowsIn(result: Bytes): number {
  const parsed = parse(operationResult, result);
  return parsed.ok && parsed.value.kind === 'done' ? rowsOf(parsed.value.answer) : 0;
}

/** An answer without rows counts as one. */
function rowsOf(answer: Answer): number {
  if (answer.kind === 'many') return answer.answers.length;
  return Math.max(
    1,
    answer.kind === 'rows' ? answer.rows.length : answer.kind === 'changes' ? answer.changes.length : 0,
  );
}
