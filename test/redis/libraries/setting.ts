import { Redis } from 'ioredis';
import { expect } from 'vitest';

/** Where and how a library runs in `test/redis/redisLibraries.e2e.test.ts`. */
export interface Setting {
  /** The addresses of two peers. */
  readonly urls: readonly [string, string];
  /** A name that no other run uses. */
  readonly name: string;
  /** The lifetime of the lock of a job. A job whose reply was lost with its peer runs again after that time. */
  readonly lockMs: number;
  /** Calls `step` with 0, 1, … for as long as the fault lasts, and returns the number of calls. Call it once. */
  repeat(step: (index: number) => Promise<unknown>): Promise<number>;
  /** Registers work for the end of the run. The last one registered runs first. */
  defer(close: () => unknown): void;
  /** Takes the errors that a library reports as events. */
  readonly onError: (error: Error) => void;
}

export function ioredisAt({ urls, defer, onError }: Setting, peer: 0 | 1): Redis {
  const client = new Redis(urls[peer], { maxRetriesPerRequest: null }).on('error', onError);
  defer(() => client.disconnect());
  return client;
}

export function upTo(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index);
}

/** `expect.poll` with the patience for a loaded machine. */
export function eventually<T>(read: () => T): ReturnType<typeof expect.poll<T>> {
  return expect.poll(read, { timeout: 60_000, interval: 100 });
}
