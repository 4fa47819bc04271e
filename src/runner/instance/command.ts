import type { Readable } from 'node:stream';
import type { FolderClaim } from '../data/folders/folderClaim.ts';
import type { Task } from '../messages.ts';
import { ErrorTail } from './errorTail.ts';
import { Instance } from './instance.ts';
import type { Machine } from './machine.ts';
import type { Print, ProcessGroup } from './processGroup.ts';
import type { Workload } from './workload.ts';

export interface CommandInit {
  readonly print: Print;
  /** Standard input; missing: it is empty. */
  readonly input?: Readable | undefined;
  /** On the kept folder that it uses. */
  readonly claim?: FolderClaim | undefined;
}

/** A command that runs once: a job, the preparation of a release, or a command of an operator. */
export class Command extends Instance {
  readonly #folder: string;
  readonly #errorTail = new ErrorTail(this.task.container && []);
  readonly #claim: FolderClaim | undefined;
  #group: ProcessGroup | undefined;
  readonly code: Promise<number>;

  constructor(task: Task, folder: string, machine: Machine, { print, input, claim }: CommandInit) {
    super(task, machine);
    this.#folder = folder;
    this.#claim = claim;
    this.code = this.#run(print, input).catch((error: Error) => {
      void print(Buffer.from(`${error.message}\n`), true);
      return this.#end(1, error.message);
    });
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    await this.#group?.end(this.task.stopMs);
    this.#claim?.release();
  }

  async #run(print: Print, input: Readable | undefined): Promise<number> {
    const { task } = this;
    const execute = async () => {
      const workload = await this.machine.prepare(task, this.#folder);
      return this.#execute(workload, print, input).finally(() => workload.close());
    };

    const { code, problem } = await (task.buildIn === '' ? execute() : this.machine.lend(task, task.buildIn, execute));
    return this.#end(code, problem);
  }

  async #execute(
    workload: Workload,
    print: Print,
    input: Readable | undefined,
  ): Promise<{ readonly code: number; readonly problem: string }> {
    const kept = await this.#claim?.open(workload.release);
    if (this.isStopping) return { code: 1, problem: 'it was stopped before it began' };

    const variables = this.#claim?.variablesIn(workload.release, kept);
    const onOutput: Print = (chunk, isError) => {
      this.#errorTail.append(chunk);
      return print(chunk, isError);
    };

    this.#group = workload.start({ kept, print: onOutput, input, variables });
    this.#claim?.attach(
      this.#group,
      () => void onOutput(Buffer.from('It is stopped, because its folder is restored or moves.\n'), true),
    );
    this.setState('ready', '', this.sinceMs);

    const { code, text } = await this.#group.ended;
    // The kernel kills the shell too, so nothing else would say it.
    if (this.#group.wasKilledUnasked)
      void onOutput(Buffer.from('It was killed, probably for using too much memory.\n'), true);

    await this.#group.end(this.task.stopMs);
    return { code, problem: code === 0 ? '' : this.#errorTail.explain(text) };
  }

  #end(code: number, problem: string): number {
    this.#claim?.release();
    this.setState('ended', problem, this.sinceMs);
    return code;
  }
}
