import type { Readable } from 'node:stream';
import { ErrorTail, type Print, type ProcessGroup, type Terminal } from '../machine/index.ts';
import type { CommandTask, StorageClaim, Workload } from '../workload/index.ts';
import { exitOf } from './exit.ts';
import { Instance } from './instance.ts';
import type { Workloads } from './workloads.ts';

export interface CommandInit {
  readonly print: Print;
  /** Standard input; missing: it is empty. */
  readonly input?: Readable | undefined;
  /** Missing: it gets pipes. */
  readonly terminal?: Terminal | undefined;
}

/** A command that runs once: a job, the preparation of a release, or a command of an operator. */
export class Command extends Instance<CommandTask> {
  readonly #folder: string;
  readonly #errorTail = new ErrorTail(this.task.container && []);
  readonly #claim: StorageClaim | undefined;
  #group: ProcessGroup | undefined;
  #isEvicted = false;
  #failure: string | undefined;
  readonly code: Promise<number>;

  constructor(task: CommandTask, folder: string, workloads: Workloads, init: CommandInit) {
    super(task, workloads);
    this.#folder = folder;
    this.#claim = workloads.claimStorage(task);
    this.code = this.#run(init).catch((error: Error) => {
      void init.print(Buffer.from(`${error.message}\n`), true);
      return this.#end(1, error.message);
    });
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    await this.#group?.end(this.task.stopMs);
    this.#claim?.release();
  }

  get wasStopped(): boolean {
    return this.isStopping && this.#failure === undefined;
  }

  /** Stops it. Unless it has ended, it fails with `problem`, whatever its exit code. */
  async fail(problem: string): Promise<void> {
    this.#failure = problem;
    await this.stop();
  }

  async #run(init: CommandInit): Promise<number> {
    const workload = await this.workloads.prepare(this.task, this.#folder);
    const { code, problem } = await this.#execute(workload, init).finally(() => workload.close());

    return this.#end(code, problem);
  }

  async #execute(
    workload: Workload,
    { print, input, terminal }: CommandInit,
  ): Promise<{ readonly code: number; readonly problem: string }> {
    const kept = await this.#claim?.open(workload.release);
    if (this.isStopping) return { code: 1, problem: 'it was stopped before it began' };

    const variables = this.#claim?.variablesIn(workload.release, kept);
    const onOutput: Print = (chunk, isError) => {
      this.#errorTail.append(chunk);
      return print(chunk, isError);
    };

    this.#group = workload.start({ kept, print: onOutput, input, terminal, variables });
    this.#claim?.attach(this.#group, () => {
      this.#isEvicted = true;
      void onOutput(Buffer.from('It is stopped, because its folder is restored or moves.\n'), true);
    });
    this.setState('ready', '', this.sinceMs);

    const { code, text } = await exitOf(this.#group, this.task.stopMs, onOutput);
    if (this.#failure !== undefined) return { code: 1, problem: this.#failure };

    // `script`, which holds the terminal, exits with 0 on SIGTERM.
    if (code === 0 && terminal !== undefined && (this.isStopping || this.#isEvicted))
      return { code: 1, problem: 'it was stopped' };

    return { code, problem: code === 0 ? '' : this.#errorTail.explain(text, workload.secretValues) };
  }

  #end(code: number, problem: string): number {
    this.#claim?.release();
    this.setState('ended', problem, this.sinceMs);
    return code;
  }
}
