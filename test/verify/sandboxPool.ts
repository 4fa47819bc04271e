import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { PoolOptions, PoolRunnerInitializer, PoolWorker, WorkerRequest } from 'vitest/node';

const name = 'sandbox';

/** Runs each test file in `sandbox.sh`, so that it leaves nothing behind, even if Vitest is killed. */
export const sandboxPool: PoolRunnerInitializer = { name, createPoolWorker: (options) => new SandboxWorker(options) };

class SandboxWorker implements PoolWorker {
  readonly name = name;
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;

  constructor({ env, execArgv, distPath }: PoolOptions) {
    const worker = [process.execPath, ...execArgv, join(distPath, 'workers/forks.js')];
    const sandbox = ['--pdeathsig', 'TERM', 'bash', join(import.meta.dirname, 'sandbox.sh')];

    // Detached, so that it outlives a signal to the process group of Vitest, and cleans up.
    this.#child = spawn('setpriv', [...sandbox, ...worker], {
      env,
      detached: true,
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      serialization: 'advanced',
    });
    this.#ended = once(this.#child, 'exit');
  }

  on(event: string, listener: (value: unknown) => void): void {
    this.#child.on(event, listener);
  }

  off(event: string, listener: (value: unknown) => void): void {
    this.#child.off(event, listener);
  }

  send(message: WorkerRequest): void {
    this.#child.send(message);
  }

  deserialize(data: unknown): unknown {
    return data;
  }

  async start(): Promise<void> {}

  async stop(): Promise<void> {
    this.#child.kill();
    await this.#ended;
  }
}
