import type { Store } from '../../client/index.ts';
import type { App } from '../app.ts';

/**
 * An application in a simulation. `serve` and `run` start their part in all instances. With a name that runs already,
 * they roll out a new release. The calls of the test come from one more instance, which never fails.
 */
export interface SimulatedApp extends App {
  /** The store of the application. */
  readonly store: Store<string, unknown>;
  /** Lets time pass, and runs all timers and messages that are due. With faults that may take seconds more. */
  advance(ms: number): Promise<void>;
  /** Ends all instances without warning, and starts new ones. Only what was committed stays. */
  crash(): Promise<void>;
}
