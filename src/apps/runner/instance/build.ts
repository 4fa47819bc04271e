import { memoryBytesDefault } from '../../hosting/index.ts';
import { viewOfRelease } from '../drivers/index.ts';
import { type Machine, type Owner, type Print, type ProcessGroup, SecretMask } from '../machine/index.ts';
import { type BuildTask, baseEnvironment, identityVariables, runtimeVariables } from '../workload/index.ts';
import { exitOf } from './exit.ts';

/** Sets the heap of Node. Bundlers need far more than the programs that they build. */
const memoryBytes = 8 * memoryBytesDefault;
/** A release gets its number after its build. */
const noRelease = 0;

/** One build of a project, in the isolation of its application. */
export class Build {
  readonly task: BuildTask;
  readonly code: Promise<number>;
  readonly #machine: Machine;
  readonly #owner: Owner;
  #group: ProcessGroup | undefined;
  #isStopping = false;

  /** `scratch`: for its temporary files. */
  constructor(task: BuildTask, scratch: string, machine: Machine, print: Print) {
    this.task = task;
    this.#machine = machine;
    this.#owner = { app: task.app, isolation: 'any', localPorts: task.localPorts };

    this.code = machine
      .lend(this.#owner, task.folder, () =>
        machine.confinement.whileBuilding(this.#owner, () => this.#run(scratch, print)),
      )
      .catch((error: Error) => {
        void print(Buffer.from(`${error.message}\n`), true);
        return 1;
      });
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.#group?.end(0);
  }

  async #run(scratch: string, print: Print): Promise<number> {
    if (this.#isStopping) return 1;

    const { command, folder, secrets } = this.task;
    const output = new SecretMask(Object.values(secrets));
    const errors = new SecretMask(Object.values(secrets));
    const show: Print = (bytes, isError) => (bytes.length > 0 ? print(bytes, isError) : undefined);

    const home = this.#machine.makeHome(this.#owner, scratch, true);
    const { shown, hasFixedPath } = viewOfRelease(folder, this.#machine.shownIsolation(this.#owner));
    const env = {
      ...runtimeVariables(memoryBytes),
      ...secrets,
      ...baseEnvironment(shown, home),
      ...identityVariables(this.task, noRelease),
    };

    const isNobody = this.task.needsKnownUser === true && hasFixedPath;
    const request = { release: folder, hasFixedPath, home, env, isBuilding: true, isNobody };
    this.#group = this.#machine.start({ ...this.#owner, command }, request, (chunk, isError) =>
      show((isError ? errors : output).add(chunk), isError),
    );

    const { code } = await exitOf(this.#group, 0, print);
    void show(output.end(), false);
    void show(errors.end(), true);

    return code;
  }
}
