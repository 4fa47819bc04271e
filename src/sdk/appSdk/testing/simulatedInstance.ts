import { json, Store, textKey } from '../../client/index.ts';
import { currentPlace, type VirtualProcess } from '../../virtualTime/index.ts';
import { type App, openAppIn } from '../app.ts';
import type { Turn } from '../core/index.ts';
import type { Environment } from '../environment.ts';
import type { OnError } from '../errorLog.ts';
import { type Backend, type SimulatedClientHost, simulatedClient } from './simulatedClient.ts';

export interface SimulatedInstanceHost extends SimulatedClientHost {
  readonly onError: OnError;
  /** Called before each handler. */
  onHandler(turn: Turn): void;
}

/** The real runtime of an application in a simulated process. */
export class SimulatedInstance {
  readonly process: VirtualProcess;
  readonly store: Store<string, unknown>;
  readonly #opened: Promise<App>;

  constructor(backend: Backend, host: SimulatedInstanceHost) {
    this.process = host.process;
    this.store = new Store(simulatedClient(backend, host), textKey, json());
    this.#opened = this.process.enter(() => openAppIn(environmentOf(host), this.store, host));
  }

  /** Runs a function in this process. The promise is never settled if that dies. */
  run<T>(work: (app: App) => T): Promise<Awaited<T>> {
    return this.process.enter(async (): Promise<Awaited<T>> => await work(await this.#opened));
  }
}

function environmentOf(host: SimulatedInstanceHost): Environment {
  const { process } = host;
  const { scheduler, random } = process;

  return {
    instance: process.name,
    canBlock: false,
    nowMs: () => scheduler.nowMs,
    steadyMs: () => scheduler.elapsedMs,
    after: process.after,
    soon: (run) => void process.after(0, run),
    fraction: () => random.fraction(),
    uniqueText: () => random.hex(16),
    detach: process.enter,
    runHandler(turn, run) {
      host.onHandler(turn);
      currentPlace.run({ process, turn }, run);
    },
  };
}
