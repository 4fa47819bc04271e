import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { InstanceReport, MachineData } from '../../../apps/hosting/index.ts';
import type {
  ClientTask,
  CommandRoute,
  DataMessage,
  Job,
  JobOutcome,
  JobReport,
  Output,
  PeerMessage,
  PlacedTask,
  RunnerMessage,
  RunnerSettings,
  StateReport,
  TaskOrder,
  TerminalRequest,
  WebhookSecrets,
} from '../../../apps/runner/index.ts';
import { failure } from '../../../foundation/base/index.ts';
import { runnerRestartMs } from '../core/limits.ts';
import type { RunnerSockets } from '../network/index.ts';
import { ClientCommand } from './clientCommand.ts';
import { RunnerHeartbeats } from './runnerHeartbeats.ts';

const program = fileURLToPath(new URL('../../../apps/runner/main.js', import.meta.url));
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
  /** Missing: the command gets pipes. */
  readonly terminal?: TerminalRequest | undefined;
}

/** The part of the peer that knows the followed branches. */
export interface WebhookHost {
  readSecrets(): Promise<WebhookSecrets['secrets']>;
  onWebhook(app: string): void;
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
  readonly #commands = new Map<string, ClientCommand>();
  readonly #jobs = new Map<string, (news: JobReport['news']) => void>();
  /** Runs that ended with the process before: they must not begin again. */
  readonly #lostRuns = new Map<string, InstanceReport>();
  #process: ChildProcess;
  #order: TaskOrder = { kind: 'order', tasks: [], standby: [], certificates: [], challenges: {} };
  #commandRoute: CommandRoute = { kind: 'commandRoute' };
  #report = nothing;
  #isOver = false;
  #hasFailed = false;
  /** Gets each report about databases and folders, and undefined when the process ends. */
  onData: (report: MachineData | undefined) => void = () => undefined;
  /** Gets the stack of an exception that the runner has survived. */
  onFault: (text: string) => void = () => undefined;
  webhookHost: () => WebhookHost | undefined = () => undefined;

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

  routeCommands(address: CommandRoute['address']): void {
    if (address?.port === this.#commandRoute.address?.port) return;

    this.#commandRoute = { kind: 'commandRoute', address };
    if (this.#process.connected) this.#process.send(this.#commandRoute, () => undefined);
  }

  /** A new process gets no earlier order: it may start servers only after a new read of the records (PG-1). */
  followData(order: DataMessage): void {
    if (this.#process.connected) this.#process.send(order, () => undefined);
  }

  /** Runs a command until it ends or its client leaves, and returns its exit code. */
  async run(task: ClientTask, client: Client): Promise<number> {
    if (!this.#process.connected) throw new Error('the runner of this peer starts again: try again');

    const { app, id } = task;
    const { begun, terminal } = client;
    const send = (message: PeerMessage): void => void this.#process.send(message, () => undefined);
    send({ kind: 'command', task, hasInput: begun !== undefined, terminal });

    const command = new ClientCommand(app, id, client, send);
    this.#commands.set(id, command);
    begun?.(id);
    return command.code.finally(() => this.#commands.delete(id));
  }

  /** Returns undefined if the command has ended, or belongs to another application. */
  commandOf(app: string, id: string): ClientCommand | undefined {
    const command = this.#commands.get(id);
    return command?.app === app ? command : undefined;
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

  /** Ends the runner, and with it all instances. */
  stop(): void {
    this.#isOver = true;
    if (this.#process.connected) this.#process.disconnect();
  }

  #start(): ChildProcess {
    const words = [JSON.stringify(this.#settings)];
    const child = fork(program, words, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'], execArgv: [] });
    child.on('message', (message: RunnerMessage) => {
      if (message.kind === 'command') return this.#commands.get(message.id)?.onReport(message);
      if (message.kind === 'job') return this.#jobs.get(message.id)?.(message.news);
      if (message.kind === 'connect' || message.kind === 'use') return this.#sockets.onRequest(message);
      if (message.kind === 'heartbeat') return this.heartbeats.add(message.requests);
      if (message.kind === 'fault') return this.onFault(message.text);
      if (message.kind === 'data') return this.onData(message.data);
      if (message.kind === 'webhook') return this.webhookHost()?.onWebhook(message.app);
      if (message.kind === 'webhookLookup') return this.#sendWebhookSecrets(child);

      if (message.problem !== this.#report.problem && message.problem !== '') this.#warn(message.problem);
      const isNews = textOfState(message) !== textOfState(this.#report);
      this.#report = message;
      if (isNews) this.#changed();
    });

    // Without a pid the process has not started, because the machine lacks the resources for another one.
    child.on('error', () => child.pid === undefined && this.#ended('it cannot begin'));
    child.once('exit', (code, signal) => this.#ended(signal ?? `exit code ${code}`));
    this.#sockets.attach(child);
    if (child.connected) for (const message of [this.#order, this.#commandRoute]) child.send(message);
    return child;
  }

  async #sendWebhookSecrets(child: ChildProcess): Promise<void> {
    const message: WebhookSecrets = { kind: 'webhookSecrets', secrets: await this.webhookHost()?.readSecrets() };

    if (child.connected) child.send(message, () => undefined);
  }

  #ended(how: string): void {
    const output = { bytes: Buffer.from('The runner ended.\n').toString('base64'), isError: true };
    for (const [id, command] of this.#commands) command.onReport({ kind: 'command', id, output, code: 1 });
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

/** Returns the text of a report without the figures that the next pass takes along. Failures must not wait for that. */
function textOfState({ traffic, ...report }: StateReport): string {
  const state = { ...report, memory: undefined, machineMemory: undefined, freeBytes: undefined, refusals: undefined };

  return JSON.stringify([state, traffic.reduce((sum, { failures }) => sum + failures, 0)]);
}
