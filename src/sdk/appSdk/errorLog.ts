import { inspect } from 'node:util';
import { type AppHost, printable } from './core/index.ts';

/** Gets what a loop, a component or a listener has thrown, and the name of that part. */
export type OnError = (error: unknown, subject: string) => void;

/** The errors that are printed in one period. A handler may fail thousands of times a second. */
const printedMax = 20;
const periodMs = 10_000;

/** Returns a function that passes errors to the program, or else prints them. It never throws. */
export function errorLog(onError: OnError | undefined): AppHost['onError'] {
  const print = limitedPrinter();
  if (onError === undefined) return print;

  return (subject, thrown) => {
    (async () => onError(thrown, subject))().catch((own) => print('onError', own));
  };
}

function limitedPrinter(): AppHost['onError'] {
  let count = 0;

  const endPeriod = (): void => {
    if (count > printedMax) process.stderr.write(`selfman: ${count - printedMax} more errors were not printed.\n`);
    count = 0;
  };

  return (subject, thrown) => {
    if (++count === 1) setTimeout(endPeriod, periodMs).unref();
    if (count <= printedMax) process.stderr.write(`selfman: ${printable(subject)}: ${inspect(thrown)}\n`);
  };
}
