import type { ProcessGroup } from '../machine/index.ts';
import type { ExecTask } from '../workload/index.ts';
import type { CommandInit } from './command.ts';
import type { Program } from './program.ts';

/** A command of an operator in a running instance. It ends with that instance. */
export class Exec {
  readonly task: ExecTask;
  readonly code: Promise<number>;
  #group: ProcessGroup | undefined;

  /** `instance`: undefined if it does not run on this machine. */
  constructor(task: ExecTask, instance: Program | undefined, init: CommandInit) {
    this.task = task;
    this.code = this.#run(instance, init).catch((error: Error) => {
      void init.print(Buffer.from(`The command did not run: ${error.message}.\n`), true);
      return 1;
    });
  }

  /** After a gentler signal a shell could leave its children to the instance, where nothing finds them. */
  async stop(): Promise<void> {
    await this.#group?.kill();
  }

  async #run(instance: Program | undefined, init: CommandInit): Promise<number> {
    const { words, user, instance: id } = this.task;
    this.#group = instance?.enter({ ...init, words, user });
    if (this.#group === undefined) throw new Error(`${id} is not running. selfman apps shows why`);

    const { code } = await this.#group.ended;
    await this.stop();

    if (code !== 0 && !instance!.isRunning)
      void init.print(Buffer.from(`${id} has ended, and the command with it.\n`), true);
    return code;
  }
}
