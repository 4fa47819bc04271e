import type { Readable } from 'node:stream';
import type { FolderClaim } from '../data/folders/folderClaim.ts';
import type { Task } from '../messages.ts';
import { environmentOf } from './environment.ts';
import { ErrorTail } from './errorTail.ts';
import { Instance } from './instance.ts';
import type { Machine } from './machine.ts';
import type { Print, ProcessGroup } from './processGroup.ts';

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
  readonly #errorTail = new ErrorTail();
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
    const execute = (release: string) => this.#execute(release, print, input);
    const { code, problem } = await (task.buildIn === ''
      ? execute(await this.machine.releases.folderOf(task))
      : this.machine.lend(task, task.buildIn, () => execute(task.buildIn)));
    return this.#end(code, problem);
  }

  async #execute(
    release: string,
    print: Print,
    input: Readable | undefined,
  ): Promise<{ readonly code: number; readonly problem: string }> {
    const services = await this.machine.servicesFor(this.task);
    const kept = await this.#claim?.open(release);
    if (this.isStopping) return { code: 1, problem: 'it was stopped before it began' };

    const isBuilding = this.task.buildIn !== '';
    const home = this.machine.makeHome(this.task, this.#folder, isBuilding);
    const env = {
      ...environmentOf(this.task, { port: 0, release, home, services }),
      ...this.#claim?.variablesIn(release),
    };
    const onOutput: Print = (chunk, isError) => {
      this.#errorTail.append(chunk);
      return print(chunk, isError);
    };

    this.#group = this.machine.start(this.task, { release, home, env, input, isBuilding, kept }, onOutput);
    this.#claim?.attach(
      this.#group,
      () => void onOutput(Buffer.from('It is stopped, because its folder is restored or moves.\n'), true),
    );
    this.setState('ready', '', this.sinceMs);

    const { code, text } = await this.#group.ended;
    await this.#group.end(this.task.stopMs);
    return { code, problem: code === 0 ? '' : this.#errorTail.explain(text) };
  }

  #end(code: number, problem: string): number {
    this.#claim?.release();
    this.setState('ended', problem, this.sinceMs);
    return code;
  }
}
