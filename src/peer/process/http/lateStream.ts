import type { Bytes, Result } from '../../../foundation/base/index.ts';
import type { StoreError, Watch } from '../../../sdk/client/index.ts';
import { watchAgainMs, watchQuietMs } from '../core/limits.ts';
import { watchStream } from './watchStream.ts';

/** A watch that has begun, or the error. `invalid` is final, other errors are retried. */
export type WatchBegin = Result<Watch<Bytes, Bytes>, StoreError>;

/**
 * Tells browsers to reconnect after 1 s; other clients skip it. Sending it also sends the headers and keeps a silent
 * connection open.
 */
const heartbeat = new TextEncoder().encode('retry: 1000\n');

/**
 * The events of a watch that may begin later. Browsers reconnect only after status 200, so they get that even while no
 * majority answers. `begin` is retried until it succeeds, the client disconnects, or the error is final, which ends the
 * stream.
 */
export function lateStream(first: Promise<WatchBegin>, begin: () => Promise<WatchBegin>): ReadableStream<Uint8Array> {
  let beginning: Promise<WatchBegin> | undefined = first;
  let events: ReadableStreamDefaultReader<Uint8Array> | undefined;
  let isCancelled = false;
  const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
    if (events === undefined) {
      const watch = await (beginning ?? begin());
      beginning = undefined;
      if (isCancelled) {
        if (watch.ok) watch.value.close();
        return;
      }

      if (!watch.ok && watch.error.kind === 'invalid') throw new Error(watch.error.message);
      if (!watch.ok) {
        await new Promise((resolve) => setTimeout(resolve, watchAgainMs));
        return isCancelled ? undefined : controller.enqueue(heartbeat);
      }

      events = watchStream(watch.value, watchQuietMs).getReader();
    }
    const { done, value } = await events.read();
    if (isCancelled) return;
    if (done) controller.close();
    else controller.enqueue(value);
  };

  const cancel = async (): Promise<void> => {
    isCancelled = true;
    await events?.cancel();
  };

  return new ReadableStream({ start: (controller) => controller.enqueue(heartbeat), pull, cancel });
}
