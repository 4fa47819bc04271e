import type { Context, OccupyOptions, Ports } from '../index.ts';

/** The time limit of a promise in milliseconds. Exceeding it is a fault. */
export type AsyncOptions = OccupyOptions;

/** The state of the waiting component, as visible to the function that returns the promise. */
export interface Undertaking {
  /** The component was restarted or killed, or the time limit was reached: the result is no longer needed. */
  readonly isOver: boolean;
  /** Calls `hook` if the component is restarted or killed before the promise settles. Use it to abort a request. */
  onDismissed(hook: () => void): void;
}

/**
 * Creates a handler that blocks its component until the promise of `work` settles. Events that arrive meanwhile wait;
 * too many of them are a fault. `done` receives the result as the component's next event. Change state and emit events
 * there, because `done` never runs for a setup that is over. A rejection is a fault at the event that started the work.
 */
export function exclusive<E, T>(
  { occupy }: Pick<Context<Ports, Ports>, 'occupy'>,
  work: (event: E, undertaking: Undertaking) => Promise<T>,
  done: (result: T, event: E) => void = () => {},
  options: AsyncOptions = {},
): (event: E) => void {
  return (event) => {
    const occupation = occupy(work.name === '' ? 'a promise' : work.name, event, options);
    begin(() => work(event, occupation)).then(
      (result) => occupation.end(() => done(result, event)),
      (error) => occupation.fail(error),
    );
  };
}

/** Turns an error that is thrown before there is a promise into a rejection. */
export function begin<T>(work: () => Promise<T>): Promise<T> {
  return new Promise((resolve) => resolve(work()));
}
