import { type PhaseState, PhaseTracker, type RemoteCalls } from '../remote/index.ts';

/** How long a read of the phase keeps it up to date. */
const interestMs = 60_000;

/**
 * Tells which operations work now for the keys of this client's user. It is a hint: calls can still fail. It is `solid`
 * at first, and is updated while it has a listener, and for a minute after it was read.
 */
export interface Phase extends PhaseState {
  /** Calls the listener after each change. Returns a function that removes it. A listener keeps the program running. */
  onChange(listener: (state: PhaseState) => void): () => void;
}

export function phaseOf(calls: RemoteCalls): Phase {
  const listeners = new Set<(state: PhaseState) => void>();
  let readMs = Number.NEGATIVE_INFINITY;
  const tracker = new PhaseTracker({
    after: (delayMs, run) => void setTimeout(run, delayMs).unref(),
    ask: (done) => calls.askPhase(done),
    isWanted: () => !calls.isClosed && (listeners.size > 0 || performance.now() - readMs < interestMs),
    // An exception of a listener must not interrupt the connection.
    onChange: (state) => {
      for (const listener of listeners) queueMicrotask(() => listener(state));
    },
  });

  const read = (): PhaseState => {
    readMs = performance.now();
    tracker.start();
    return tracker.state;
  };

  return {
    get current() {
      return read().current;
    },
    get unavailable() {
      return read().unavailable;
    },
    onChange(listener) {
      // The tracker's own timers do not keep the program running.
      const alive = setInterval(() => calls.isClosed && clearInterval(alive), 1_000);
      const own = (state: PhaseState): void => listener(state);
      listeners.add(own);
      tracker.start();

      return () => {
        clearInterval(alive);
        listeners.delete(own);
      };
    },
  };
}
