/* They are taken when the module loads, before a simulation or a test runner replaces them. */
const { setTimeout, clearTimeout, setImmediate } = globalThis;
const { nextTick } = process;

/** The clock and the event loop of the process. */
export const real = {
  steadyMs: performance.now.bind(performance),

  after(delayMs: number, run: () => void): () => void {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  },

  nextTurn: (): Promise<void> => new Promise((resolve) => setImmediate(resolve)),

  /** Resolves when no promise has work left. A tick that a promise adds runs only then. */
  afterPromises: (): Promise<void> => Promise.resolve().then(() => new Promise((resolve) => nextTick(resolve))),
};
