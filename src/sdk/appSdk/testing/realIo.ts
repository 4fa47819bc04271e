import { type AsyncHook, createHook } from 'node:async_hooks';
import { currentPlace, type Scheduler } from '../../virtualTime/index.ts';
import { labelOf, type Turn } from '../core/index.ts';

/** Node names its own requests and handles in capitals. */
const nativeType = /^(?!PROMISE$)[A-Z\d_]+$/;

/** Finds the handlers of a simulation that have started real I/O, which never completes there. It also sees their ticks. */
export class RealIo {
  /** The first request of each. */
  readonly #started = new Map<Turn, string>();
  readonly #hook: AsyncHook;

  constructor(scheduler: Scheduler) {
    const init = (_id: number, type: string): void => {
      const place = type === 'PROMISE' ? undefined : currentPlace.getStore();
      if (place?.turn === undefined || place.process.scheduler !== scheduler) return;

      if (type === 'TickObject') scheduler.hasTicks = true;
      if (nativeType.test(type) && !this.#started.has(place.turn)) this.#started.set(place.turn, type);
    };
    this.#hook = createHook({ init }).enable();
  }

  /** The handlers that have started it and have not ended. A write to a log is no problem. */
  get waiting(): readonly Turn[] {
    for (const turn of this.#started.keys()) if (turn.hasEnded) this.#started.delete(turn);
    return [...this.#started.keys()];
  }

  errorOf(turn: Turn): Error {
    const subject = `The handler ${turn.invocation.handler} of ${labelOf(turn.address)}`;
    return new Error(
      `${subject} waits for real I/O (${this.#started.get(turn)}), which cannot complete in virtual time. ` +
        'Give it a fake that answers from memory, for example with vi.stubGlobal or mock.method for fetch. Import modules before the test.',
    );
  }

  close(): void {
    this.#hook.disable();
  }
}
