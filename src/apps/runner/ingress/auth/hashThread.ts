import { Worker } from 'node:worker_threads';
import { hashThreadIdleMs, pendingHashesMax } from './limits.ts';

export interface HashCheck {
  readonly form: 'bcrypt' | 'apr1';
  readonly hash: string;
  readonly password: string;
}

/** The built file, also when this module runs from its source. */
const program = new URL('../../../../../dist/apps/runner/ingress/auth/hashWorker.js', import.meta.url);

interface Running {
  readonly worker: Worker;
  /** In the order of the answers. */
  readonly pending: { resolve(isMatch: boolean): void; reject(error: Error): void }[];
}

/** Computes hashes in one thread of its own, so that they delay no other request. It starts on demand. */
export class HashThread {
  #running: Running | undefined;

  get isFull(): boolean {
    return (this.#running?.pending.length ?? 0) >= pendingHashesMax;
  }

  /** Rejects if the thread fails. The next check starts a new one. */
  isMatch(check: HashCheck): Promise<boolean> {
    this.#running ??= this.#start();
    const { worker, pending } = this.#running;

    worker.postMessage(check);
    return new Promise((resolve, reject) => pending.push({ resolve, reject }));
  }

  #start(): Running {
    const worker = new Worker(program, { execArgv: [] });
    const pending: Running['pending'] = [];
    const end = (): void => {
      this.#running = undefined;
      clearTimeout(idleTimer);
      void worker.terminate();
    };
    const idleTimer = setTimeout(() => pending.length === 0 && end(), hashThreadIdleMs).unref();

    worker.on('message', (isMatch: boolean) => {
      idleTimer.refresh();
      pending.shift()!.resolve(isMatch);
    });
    worker.once('error', (error) => {
      end();
      for (const { reject } of pending) reject(error as Error);
    });
    worker.unref();

    return { worker, pending };
  }
}
