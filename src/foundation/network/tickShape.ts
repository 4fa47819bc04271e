import { executionAsyncResource } from 'node:async_hooks';

const kept: object[] = [];

/**
 * Keeps one entry of the queue of `process.nextTick` alive. Otherwise V8 collects their shape while the thread is idle,
 * and then builds each entry on its slow path for good. Each write to a socket takes a tick, and an HTTP request many.
 * Call it at the start of a thread. Node 26.15 builds the entries with a class, and does not need it.
 */
export function keepTickShape(): void {
  process.nextTick(() => {
    kept[0] ??= executionAsyncResource();
  });
}
