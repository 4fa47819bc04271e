import { syncBuiltinESMExports } from 'node:module';
import { promiseHooks } from 'node:v8';
import { escapesMax } from './limits.ts';
import { type Trap, trapsOf } from './traps.ts';

/** Simulated code that used something that the seed does not decide, at one place. */
export interface Nondeterminism {
  /** The API that the code used, such as `Date.now`. */
  readonly what: string;
  /** Where it did so, innermost call first. */
  readonly stack: string;
  /** How often it did so at this place. */
  times: number;
}

/** The return value of a call, and the nondeterminism that was found in it. */
export interface Guarded<T> {
  readonly result: T;
  readonly escapes: readonly Nondeterminism[];
}

let isOnGuard = false;

/**
 * Calls `run` and reports everything it uses that no seed decides: the clock, randomness, timers, promises (also those
 * of `async` and `await`), files and sockets. All of these still work, so that the run continues. During the call the
 * functions of the platform are replaced by traps. They are restored afterwards, also if `run` throws. `run` must be
 * synchronous, and guarded runs cannot be nested.
 */
export function runGuarded<T>(run: () => T): Guarded<T> {
  if (isOnGuard) throw new Error('a guarded run may not start another one');

  const watch = new Watch();
  isOnGuard = true;

  const traps = trapsOf((what, trap) => watch.see(what, trap));
  const stopHook = promiseHooks.onInit(function onInit() {
    watch.see('a promise', onInit);
  });

  try {
    for (const trap of traps) trap.set();
    // Modules that import a function by name hold a copy of it, which changes only with this call.
    syncBuiltinESMExports();
    return { result: run(), escapes: watch.escapes };
  } finally {
    putBack(traps);
    stopHook();
    isOnGuard = false;
  }
}

/** One nondeterminism as a violation: what, how often, and where. */
export function escapeText({ what, times, stack }: Nondeterminism): string {
  return `SIM-2: simulated code reached for ${what}, ${times === 1 ? 'once' : `${times} times`}:\n${stack}`;
}

function putBack(traps: readonly Trap[]): void {
  for (const trap of traps.toReversed()) trap.putBack();
  syncBuiltinESMExports();
}

class Watch {
  readonly #nondeterminisms = new Map<string, Nondeterminism>();
  #isInspecting = false;

  get escapes(): readonly Nondeterminism[] {
    return [...this.#nondeterminisms.values()];
  }

  /** `trap` is the function that was called: the stack begins with its caller. */
  see(what: string, trap: (...words: never[]) => unknown): void {
    // Reading the stack may itself use a file or a clock, for example to apply source maps.
    if (this.#isInspecting) return;

    this.#isInspecting = true;
    const holder: { stack?: string } = {};
    Error.captureStackTrace(holder, trap);

    // Node adds a frame if the process has further hooks for promises.
    const frames = (holder.stack ?? '').split('\n').slice(1);
    const stack = frames.filter((frame) => !frame.includes('node:internal/promise_hooks')).join('\n');
    this.#isInspecting = false;

    const place = `${what}\n${stack}`;
    const known = this.#nondeterminisms.get(place);
    if (known !== undefined) known.times++;
    else if (this.#nondeterminisms.size < escapesMax) this.#nondeterminisms.set(place, { what, stack, times: 1 });
  }
}
