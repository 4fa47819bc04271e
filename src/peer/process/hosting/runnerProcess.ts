import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { failure } from '../../../base/index.ts';
import type { InstanceReport, MachineData } from '../../../hosting/index.ts';
import type {
  ClientEvent,
  ClientTask,
  CommandReport,
  DataMessage,
  Job,
  JobOutcome,
  JobReport,
  Output,
  PlacedTask,
  RunnerMessage,
  RunnerSettings,
  StateReport,
  TaskOrder,
} from '../../../runner/index.ts';
import { runnerRestartMs } from '../limits.ts';
import type { RunnerSockets } from '../network/runnerSockets.ts';
import { RunnerHeartbeats } from './runnerHeartbeats.ts';

const program = fileURLToPath(new URL('../../../runner/main.js', import.meta.url));
const nothing: StateReport = {
  ingress: '',
  relay: '',
  problem: '',
  freeBytes: 0,
  hasRoom: false,
  instances: [],
  traffic: [],
};

/** The receiver of a command's output. */
export interface Client {
  /** Resolves when the client has received the output. No more is read before. */
  readonly print: (output: Output) => Promise<void>;
  readonly left: AbortSignal;
  /** Called with the ID of the command when it accepts input; missing: the command gets no input. */
  readonly begun?: (id: string) => void;
}

export function printLine({ print }: Client, line: string): Promise<void> {
  return print({ bytes: Buffer.from(`${line}\n`).toString('base64'), isError: false });
}

/** The process that runs the instances of this peer. It is started again if it ends. */
export class RunnerProcess {
  readonly heartbeats = new RunnerHeartbeats();
  readonly #settings: RunnerSettings;
  readonly #sockets: RunnerSockets;
  readonly #changed: () => void;
  readonly #warn: (problem: string) => void;
  readonly #commands = new Map<string, (report: CommandReport) => void>();
  readonly #jobs = new Map<string, (news: JobReport['news']) => void>();
  /** Callbacks for when a command has read its input, by the ID of the command. */
  readonly #readers = new Map<string, () => void>();
  /** Runs that ended with the process before: they must not begin again. */
  readonly #lostRuns = new Map<string, InstanceReport>();
  #process: ChildProcess;
  #order: TaskOrder = { kind: 'order', tasks: [], standby: [], certificates: [], challenges: {} };
  #report = nothing;
  #isOver = false;
  #hasFailed = false;
  /** Gets each report about databases and folders, and undefined when the process ends. */
  onData: (report: MachineData | undefined) => void = () => undefined;
  /** Gets the stack of an exception that the runner has survived. */
  onFault: (text: string) => void = () => undefined;

  /** `warn` gets a sentence when applications cannot be served at this peer. */
  constructor(settings: RunnerSettings, sockets: RunnerSockets, changed: () => void, warn: (problem: string) => void) {
    this.#warn = warn;
    this.#settings = settings;
    this.#sockets = sockets;
    this.#changed = changed;
    this.#process = this.#start();
  }

  get report(): StateReport {
    return { ...this.#report, instances: [...this.#report.instances, ...this.#lostRuns.values()] };
  }

  follow(order: TaskOrder): void {
    const names = new Set(order.tasks.map(({ app, id }) => `${app} ${id}`));
    for (const name of this.#lostRuns.keys()) if (!names.has(name)) this.#lostRuns.delete(name);

    const tasks = order.tasks.filter(({ app, id }) => !this.#lostRuns.has(`${app} ${id}`));
    const next = { ...order, tasks };
    if (JSON.stringify(next) === JSON.stringify(this.#order)) return;

    this.#order = next;
    if (this.#process.connected) this.#process.send(next);
  }

  /** A new process gets no earlier order: it may start servers only after a new read of the records (PG-1). */
  followData(order: DataMessage): void {
    if (this.#process.connected) this.#process.send(order, () => undefined);
  }

  /** Runs a command until it ends or its client leaves, and returns its exit code. */
  run(task: ClientTask, { print, left, begun }: Client): Promise<number> {
    if (!this.#process.connected) return Promise.reject(new Error('the runner of this peer starts again: try again'));

    const { id } = task;
    const tell = (news: ClientEvent): void => {
      if (this.#commands.has(id) && this.#process.connected) this.#process.send(news);
    };

    left.addEventListener('abort', () => tell({ kind: 'left', id }));
    return new Promise((resolve) => {
      this.#commands.set(id, ({ output, hasRead, code }) => {
        if (output !== undefined) void print(output).then(() => tell({ kind: 'taken', id }));
        if (hasRead || code !== undefined) this.#readers.get(id)?.();
        if (code === undefined) return;
        this.#commands.delete(id);
        resolve(code);
      });
      this.#process.send({ kind: 'command', task, hasInput: begun !== undefined });
      begun?.(id);
      if (left.aborted) tell({ kind: 'left', id });
    });
  }

  /** `say` gets the progress. */
  runJob<T extends Job>(job: T, say: (line: string) => void, left: AbortSignal): Promise<JobOutcome<T['kind']>> {
    if (left.aborted) return Promise.resolve(failure('the client has left'));
    if (!this.#process.connected) return Promise.resolve(failure('the runner of this peer starts again: try again'));

    const cancel = (): void => void this.#process.send({ kind: 'left', id: job.id }, () => undefined);
    left.addEventListener('abort', cancel);

    return new Promise((resolve) => {
      this.#jobs.set(job.id, (news) => {
        if (typeof news === 'string') return say(news);

        this.#jobs.delete(job.id);
        left.removeEventListener('abort', cancel);
        resolve(news as JobOutcome<T['kind']>);
      });
      this.#process.send(job);
    });
  }

  /**
   * Sends input to a command; no bytes mean the end of the input. Resolves with true when it was read, with false if the
   * command has ended.
   */
  async read(id: string, bytes: Uint8Array): Promise<boolean> {
    if (!this.#commands.has(id) || !this.#process.connected) return false;
    const read = new Promise<void>((resolve) => this.#readers.set(id, resolve));
    this.#process.send({ kind: 'input', id, bytes: Buffer.from(bytes).toString('base64') });
    await read;
    this.#readers.delete(id);
    return this.#commands.has(id);
  }

  /** Ends the runner, and with it all instances. */
  stop(): void {
    this.#isOver = true;
    if (this.#process.connected) this.#process.disconnect();
  }

  #start(): ChildProcess {
    const words = [JSON.stringify(this.#settings)];
    const child = fork(program, words, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'], execArgv: [] });
    child.on('message', (message: RunnerMessage) => {
      if (message.kind === 'command') return this.#commands.get(message.id)?.(message);
      if (message.kind === 'job') return this.#jobs.get(message.id)?.(message.news);
      if (message.kind === 'connect' || message.kind === 'use') return this.#sockets.onRequest(message);
      if (message.kind === 'heartbeat') return this.heartbeats.add(message.requests);
      if (message.kind === 'fault') return this.onFault(message.text);
      if (message.kind === 'data') return this.onData(message.data);

      if (message.problem !== this.#report.problem && message.problem !== '') this.#warn(message.problem);
      this.#report = message;
      this.#changed();
    });

    // Without a pid the process has not started, because the machine lacks the resources for another one.
    child.on('error', () => child.pid === undefined && this.#ended('it cannot begin'));
    child.once('exit', (code, signal) => this.#ended(signal ?? `exit code ${code}`));
    this.#sockets.attach(child);
    if (child.connected) child.send(this.#order);
    return child;
  }

  #ended(how: string): void {
    const output = { bytes: Buffer.from('The runner ended.\n').toString('base64'), isError: true };
    for (const [id, told] of this.#commands) told({ kind: 'command', id, output, code: 1 });
    for (const tell of this.#jobs.values()) tell(failure('the runner of this peer has ended'));
    if (this.#isOver) return;

    // A runner that keeps failing at its start is reported once.
    if (this.#report !== nothing || !this.#hasFailed)
      this.#warn(`the process that runs them ended (${how}), and starts again`);
    this.#hasFailed = true;

    const runs = this.#report.instances.filter(({ service, state }) => service === '' && state !== 'ended');
    for (const run of runs) {
      const lost = { ...run, state: 'ended', problem: 'the runner of its peer ended' } as const;
      this.#lostRuns.set(`${run.app} ${run.id}`, lost);
    }

    const isLost = ({ app, id }: PlacedTask): boolean => this.#lostRuns.has(`${app} ${id}`);
    this.#order = { ...this.#order, tasks: this.#order.tasks.filter((task) => !isLost(task)) };
    this.#report = nothing;
    this.onData(undefined);
    this.#changed();

    setTimeout(() => {
      if (!this.#isOver) this.#process = this.#start();
    }, runnerRestartMs);
  }
}
