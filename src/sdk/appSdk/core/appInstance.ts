import type { SimpleCommand, Work } from '../../../store/command/index.ts';
import type { AppHost } from './appHost.ts';
import { ComponentRunner } from './componentRunner.ts';
import { type Inspectable, type InspectionRequest, inspect, isRequest } from './inspection.ts';
import { Lease, leaseCheck } from './lease.ts';
import { closeMsMax, type Timing, usualTiming } from './limits.ts';
import { initialState } from './loopPass.ts';
import { type LoopProgram, LoopRunner } from './loopRunner.ts';
import { RecordReader } from './recordReader.ts';
import { type ComponentRecord, componentKey, putJson, stateKey } from './records.ts';
import { RecordView } from './recordView.ts';
import type { Runner, RunnerHost } from './runner.ts';
import { type ComponentProgram, dryRun } from './savedState.ts';

type Program = LoopProgram | ComponentProgram;

/**
 * One instance of an application. It takes over the loops and components whose holder is gone, and runs those that it holds. Its view
 * of the records may be old, because every write checks the version that it is based on.
 */
export class AppInstance {
  readonly #host: AppHost;
  readonly #timing: Timing;
  readonly #lease: Lease;
  readonly #reader: RecordReader;
  readonly #programs = new Map<string, Program>();
  readonly #runners = new Map<string, Runner>();
  /** The queries that this instance has answered. */
  #answered = new Set<string>();
  /** Names without a holder that this instance has left to the others, and since when. */
  #offeredMs = new Map<string, number>();
  #callables: Inspectable | undefined;
  #view = new RecordView();
  #reading: 'no' | 'once' | 'again' = 'no';
  #takeovers = 0;
  #cancelRead: () => void = () => {};
  #endClosing: () => void = () => {};
  #state: 'open' | 'closing' | 'closed' = 'open';

  /** `instance`: its name for people. */
  constructor(host: AppHost, instance: string, timing = usualTiming) {
    this.#host = host;
    this.#timing = timing;
    this.#reader = new RecordReader(host);
    this.#lease = new Lease(host, instance, timing.leaseMs);
  }

  /** Takes a lease. `done` gets whether the first attempt has succeeded; later ones follow in any case. */
  open(done?: (isOpen: boolean) => void): void {
    this.#lease.renew(done);
    this.#readAfter(this.#timing.pollMs);
  }

  /** Lets queries and stored attributes reach the callable components. */
  attach(callables: Inspectable): void {
    this.#callables = callables;
    this.#readAfter(0);
  }

  runLoop(name: string, program: LoopProgram): void {
    this.#offer(name, program);
  }

  /** Offers to run a component if it can load its saved state. Otherwise `done` gets the reason. */
  runComponent(name: string, program: ComponentProgram, done: (problem?: string) => void): void {
    if (this.#state !== 'open') return done();
    this.#host.call({ kind: 'get', key: stateKey(name) }, (answer) => {
      if (answer === undefined) {
        this.#host.after(this.#timing.pollMs, () => this.runComponent(name, program, done));
        return;
      }
      const problem = answer.kind === 'value' ? dryRun(this.#host, name, program, answer.value) : undefined;
      if (problem === undefined) this.#offer(name, program);
      done(problem);
    });
  }

  /** Stops all loops, saves all components, and lets other instances take them over. `done` gets why states were lost. */
  close(done: (problems: readonly string[]) => void): void {
    this.#state = 'closing';
    const unfinished = new Set(this.#runners.values());
    const end = (): void => {
      if (this.#state === 'closed') return;
      this.#state = 'closed';
      cancel();
      this.#cancelRead();

      const problems = [...this.#runners].flatMap(([name, { saveProblem }]) =>
        saveProblem === undefined ? [] : `${name} is not saved: ${saveProblem}`,
      );
      this.#lease.end(() => done(problems));
    };

    const cancel = this.#host.after(closeMsMax, end);
    this.#endClosing = end;
    if (unfinished.size === 0) return end();

    for (const runner of [...unfinished])
      runner.finish(() => unfinished.delete(runner) && unfinished.size === 0 && end());
  }

  /** Lets `close` finish at once, because nothing can be saved any more. */
  abandon(): void {
    this.#endClosing();
  }

  #offer(name: string, program: Program): void {
    this.#programs.set(name, program);
    this.#readAfter(0);
  }

  #readAfter(delayMs: number): void {
    if (this.#state === 'closed') return;
    this.#cancelRead();

    const isPoll = delayMs === this.#timing.pollMs;
    this.#cancelRead = this.#host.after(delayMs, () => this.#read(), isPoll ? Infinity : delayMs);
  }

  #read(): void {
    if (this.#reading !== 'no') {
      this.#reading = 'again';
      return;
    }
    this.#reading = 'once';
    this.#reader.read(this.#view, (view) => {
      if (this.#state === 'closed') return;

      this.#readAfter(this.#reading === 'again' ? 0 : this.#timing.pollMs);
      this.#reading = 'no';
      this.#view = view ?? this.#view;
      if (view !== undefined) this.#callables?.onRecords(view);
      for (const name of this.#programs.keys()) this.#follow(name);
      if (view === undefined || !this.#lease.isValid || this.#state !== 'open') return;

      this.#answerQueries();
      if (this.#takeovers === 0) this.#takeShare();
    });
  }

  #answerQueries(): void {
    const { requests } = this.#view;
    this.#answered = new Set(requests.map(([id]) => id).filter((id) => this.#answered.has(id)));

    for (const [id, request] of requests) {
      if (this.#answered.has(id) || !isRequest(request)) continue;

      // A component that wakes for the query may be asleep again at the next regular read.
      if (this.#callables?.prepare(request) === false) {
        this.#readAfter(this.#timing.pollMs / 10);
        continue;
      }

      this.#answered.add(id);
      this.#answer(id, request);
    }
  }

  #answer(id: string, request: InspectionRequest): void {
    const systems = [...this.#runners.values()].flatMap((runner) => runner.reflect(this.#view) ?? []);
    const { assigned, commands } = inspect(id, this.#lease.id, request, systems.concat(this.#callables?.systems ?? []));
    const respond = (): void =>
      this.#host.call({ kind: 'transaction', checks: [], ranges: [], commands }, () => this.#readAfter(0));

    if (this.#callables === undefined) respond();
    else this.#callables.saveAttributes(assigned, respond);
  }

  /** Returns the record of a name if this instance holds it. */
  #held(name: string): ComponentRecord | undefined {
    const record = this.#view.recordOf(name);
    return record?.holder === this.#lease.id && this.#lease.isValid ? record : undefined;
  }

  /** Starts and stops the runner of a name as its record says. */
  #follow(name: string): void {
    const record = this.#held(name);
    const running = this.#runners.get(name);
    if (running !== undefined && running.token !== record?.token) {
      running.stop();
      this.#runners.delete(name);
    }

    if (record === undefined || (this.#state !== 'open' && !this.#runners.has(name))) return;

    const runner = this.#runners.get(name) ?? this.#start(name, record.token);
    this.#runners.set(name, runner);
    runner.onRecord(record, this.#view);
  }

  #start(name: string, token: number): Runner {
    const program = this.#programs.get(name)!;
    const owner: RunnerHost = {
      current: () => {
        const record = this.#held(name);
        return record?.token === token ? { view: this.#view, record } : undefined;
      },
      commit: (record, writes, done) => this.#write(name, record, [], writes, done),
    };
    return 'rules' in program
      ? new LoopRunner(name, program, token, this.#host, owner)
      : new ComponentRunner(name, program, token, this.#host, owner);
  }

  /** Takes an even share of the free names at once, and those that are still free when the others have read too. */
  #takeShare(): void {
    const view = this.#view;
    const free = [...this.#programs.keys()].filter((name) => !view.isAlive(view.recordOf(name)?.holder ?? ''));
    const share = Math.ceil(this.#programs.size / Math.max(1, view.holders.length)) - this.#runners.size;
    const nowMs = this.#host.steadyMs();
    this.#offeredMs = new Map(free.map((name) => [name, this.#offeredMs.get(name) ?? nowMs]));

    const taken = free.filter((name, i) => i < share || nowMs - this.#offeredMs.get(name)! >= this.#timing.pollMs);
    this.#takeovers = taken.length;
    for (const name of taken) this.#takeOver(name, this.#programs.get(name)!);
  }

  #takeOver(name: string, program: Program): void {
    const before = this.#view.recordOf(name);
    const type = 'rules' in program ? program.type : program.definition.name;
    const loop =
      'rules' in program
        ? ((before?.type === type ? before.loop : undefined) ?? initialState(program.rules))
        : undefined;
    const { token = 0, isHeld = false, decisions = 0 } = before ?? {};
    const record = { type, holder: this.#lease.id, token: token + 1, isHeld, decisions, loop };
    const isGone = before === undefined ? [] : [leaseCheck(before.holder, false)];
    this.#write(name, record, isGone, [], () => this.#takeovers--);
  }

  #write(
    name: string,
    record: ComponentRecord,
    conditions: Work['ranges'],
    writes: readonly SimpleCommand[],
    done: (isCommitted: boolean) => void,
  ): void {
    const key = componentKey(name);
    const checks = [{ key, version: this.#view.versionOf(name) }];
    const ranges = [...conditions, leaseCheck(record.holder, true)];
    this.#host.call({ kind: 'transaction', checks, ranges, commands: [putJson(key, record), ...writes] }, (answer) => {
      done(answer?.kind === 'executed');
      // The read leads to the next attempt, so without a pause a lasting refusal would keep the peer busy.
      if (answer?.kind === 'executed') this.#readAfter(0);
      else this.#host.after(this.#timing.pollMs / 10, () => this.#readAfter(0));
    });
  }
}
