import { AsyncLocalStorage } from 'node:async_hooks';
import { randomBytes } from 'node:crypto';
import { type CallableHost, type Turn, usualTiming } from './core/index.ts';

type Sources = 'nowMs' | 'steadyMs' | 'after' | 'soon' | 'fraction' | 'uniqueText' | 'canBlock';

/** The process in which an instance runs: this one, or one of a simulation. */
export interface Environment extends Pick<CallableHost, Sources> {
  /** The name of the instance, for people. */
  readonly instance: string;
  /** Runs a function without the async context of its caller. A handler must not inherit that of another request. */
  detach<T>(run: () => T): T;
  runHandler(turn: Turn, run: () => void): void;
}

const withoutContext = AsyncLocalStorage.snapshot();

export function processEnvironment(): Environment {
  return {
    instance: (process.env['APP_INSTANCE'] ?? `process-${process.pid}`).replace(/[^\w.-]/g, '-').slice(0, 64),
    canBlock: true,
    nowMs: Date.now,
    steadyMs: () => performance.now(),
    fraction: Math.random,
    uniqueText: () => randomBytes(8).toString('hex'),
    detach: withoutContext,
    runHandler: (_turn, run) => run(),
    soon: (run) => void withoutContext(() => setImmediate(run)),
    after(delayMs, run) {
      const timer = setTimeout(run, delayMs);
      // The reads keep the program running until `close`. The timeouts of components cannot be cancelled then.
      if (delayMs > usualTiming.pollMs) timer.unref();
      return () => clearTimeout(timer);
    },
  };
}
