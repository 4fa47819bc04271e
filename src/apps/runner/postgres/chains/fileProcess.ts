import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { type ChainFiles, chainFiles } from './chainFiles.ts';

const program = fileURLToPath(new URL('../../../../../dist/apps/runner/postgres/chains/fileMain.js', import.meta.url));

export interface FileCall {
  readonly id: number;
  readonly name: keyof ChainFiles;
  readonly parameters: readonly unknown[];
}

export interface FileReply {
  readonly id: number;
  readonly value?: unknown;
  readonly problem?: string;
}

/**
 * Runs the operations on chains in a child process (PG-10). Asynchronous calls would not do: four that hang use up the
 * thread pool of the runner, which also reads static files.
 */
export class FileProcess {
  readonly files: ChainFiles;
  readonly #signal: AbortSignal;
  readonly #pending = new Map<number, (reply: FileReply) => void>();
  #child: ChildProcess | undefined;
  #lastId = 0;

  /** The signal kills the process, and rejects all calls at once. */
  constructor(signal: AbortSignal) {
    this.#signal = signal;
    signal.addEventListener('abort', () => this.#end(this.#child));

    const names = Object.keys(chainFiles) as (keyof ChainFiles)[];
    const calls = names.map((name) => [name, (...parameters: unknown[]) => this.#call(name, parameters)]);
    this.files = Object.fromEntries(calls);
  }

  async #call(name: keyof ChainFiles, parameters: readonly unknown[]): Promise<unknown> {
    this.#signal.throwIfAborted();
    this.#child ??= this.#start();

    const id = ++this.#lastId;
    this.#child.send({ id, name, parameters } satisfies FileCall);
    const { value, problem } = await new Promise<FileReply>((resolve) => this.#pending.set(id, resolve));
    this.#pending.delete(id);

    this.#signal.throwIfAborted();
    if (problem !== undefined) throw new Error(problem);
    return value;
  }

  #start(): ChildProcess {
    const child = fork(program, { execArgv: ['--max-semi-space-size=2'], stdio: 'ignore' });
    child.on('message', (reply: FileReply) => this.#pending.get(reply.id)?.(reply));
    return child.on('error', () => this.#end(child)).on('exit', () => this.#end(child));
  }

  #end(child: ChildProcess | undefined): void {
    if (child === undefined || child !== this.#child) return;

    this.#child = undefined;
    child.kill('SIGKILL');
    for (const [id, resolve] of this.#pending)
      resolve({ id, problem: 'the process for the files of backups has ended' });
  }
}
