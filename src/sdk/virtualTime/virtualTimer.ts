import { AsyncLocalStorage } from 'node:async_hooks';
import type { VirtualProcess } from './scheduler.ts';

export interface VirtualTimerInit {
  readonly process: VirtualProcess;
  readonly delayMs: number;
  readonly isRepeated: boolean;
  /** The test waits for it, so time passes. */
  readonly isAwaited: boolean;
  readonly run: () => void;
}

/** The result of `setTimeout` and its like in a simulation. */
export class VirtualTimer {
  readonly #init: VirtualTimerInit;
  readonly #inContext = AsyncLocalStorage.snapshot();
  #cancel: (() => void) | undefined;
  #endWait: (() => void) | undefined;
  #hasRef = true;

  constructor(init: VirtualTimerInit) {
    this.#init = init;
    this.refresh();
  }

  refresh(): this {
    const { process, delayMs, isAwaited } = this.#init;
    this.close();

    this.#cancel = process.after(delayMs, () => this.#fire());
    if (isAwaited && this.#hasRef) this.#endWait = process.scheduler.beginWait();
    return this;
  }

  close(): this {
    this.#cancel?.();
    this.#endWait?.();
    return this;
  }

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    this.#endWait?.();
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  #fire(): void {
    if (this.#init.isRepeated) this.refresh();
    else this.close();

    this.#inContext(this.#init.run);
  }
}
