import { setTimeout as pause } from 'node:timers/promises';
import type { Result } from '../../../foundation/base/index.ts';
import { reportPollMs } from '../core/limits.ts';
import { eventStream, jsonOr } from './operation.ts';

const encoder = new TextEncoder();

/**
 * Returns server-sent events with the results of `poll`. A failure is an event named `problem`. A result that equals
 * the one before is an event named `unchanged`, by which clients notice a silent peer. Polling pauses while the client
 * does not read.
 */
export function polledEvents(poll: () => Promise<Result<unknown, string>>, intervalMs: number): Response {
  const cancelled = new AbortController();
  let last: string | undefined;
  const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
    const { signal } = cancelled;
    if (last !== undefined) await pause(intervalMs, undefined, { signal, ref: false }).catch(() => undefined);
    if (signal.aborted) return;

    const result = await poll();
    const event = result.ok
      ? `data: ${JSON.stringify(result.value)}`
      : `event: problem\ndata: ${JSON.stringify(result.error)}`;
    if (!signal.aborted)
      controller.enqueue(encoder.encode(`${event === last ? 'event: unchanged\ndata:' : event}\n\n`));
    last = event;
  };
  return eventStream(
    new ReadableStream({
      start: (controller) => controller.enqueue(encoder.encode('retry: 1000\n\n')),
      pull,
      cancel: () => cancelled.abort(),
    }),
  );
}

/** Returns a report as JSON, or its changes as server-sent events. `problem` begins the sentence about a failure. */
export async function reportOrEvents(
  problem: string,
  read: () => Promise<Result<unknown, string>>,
  isWatched: boolean,
): Promise<Response> {
  if (!isWatched) return jsonOr(problem, await read());
  return polledEvents(async () => {
    const result = await read();
    return result.ok ? result : { ok: false, error: `${problem}: ${result.error}.` };
  }, reportPollMs);
}
