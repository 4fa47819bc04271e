import { Worker } from 'node:worker_threads';
import { busySenderProgram } from '../programs.ts';
import type { Secrets } from './busySignal.ts';
import { ownStatFile } from './threadActivity.ts';

export interface SenderInit {
  /** Shared memory with one number, which is odd during a turn and differs from turn to turn. */
  readonly turnCounter: Int32Array;
  readonly statFile: string | undefined;
}

/** The signals to send during the next long turn. */
export interface SignalPlan {
  readonly peer: string;
  readonly generation: number;
  readonly secrets: Secrets;
  readonly targets: readonly { readonly address: string; readonly mustRelay: boolean }[];
}

/** Owns the thread that sends busy signals while the thread of the peer computes. A peer that is alone has none. */
export class BusySender {
  readonly #turnCounter: Int32Array;
  readonly #onError: (error: Error) => void;
  #worker: Worker | undefined;
  #planText: string | undefined;

  constructor(turnCounter: Int32Array, onError: (error: Error) => void) {
    this.#turnCounter = turnCounter;
    this.#onError = onError;
  }

  follow(plan: SignalPlan): void {
    const planText = JSON.stringify(plan);
    if (planText === this.#planText || (this.#worker === undefined && plan.targets.length === 0)) return;

    this.#planText = planText;
    try {
      this.#worker ??= this.#start();
      this.#worker.postMessage(plan);
    } catch (error) {
      this.#onError(error as Error);
    }
  }

  close(): void {
    void this.#worker?.terminate();
  }

  #start(): Worker {
    const workerData: SenderInit = { turnCounter: this.#turnCounter, statFile: ownStatFile() };
    const worker = new Worker(busySenderProgram, { workerData, execArgv: [] });
    worker.on('error', this.#onError).unref();
    return worker;
  }
}
