import type { Context } from 'hono';
import { stream } from 'hono/streaming';
import type { DeployLine } from '../../../management/httpApi/index.ts';
import { heartbeatMs } from '../core/limits.ts';
import { deferOutcome } from './auditOutcome.ts';

/**
 * Returns a response that arrives line by line while `act` runs. A slow client makes `say` wait. Clients and proxies
 * close a silent connection, so an empty text is sent every `intervalMs`.
 */
export function lines(
  context: Context,
  act: (say: (line: DeployLine) => Promise<void>, left: AbortSignal) => Promise<void>,
  intervalMs = heartbeatMs,
): Response {
  context.header('content-type', 'application/x-ndjson');
  const endAudit = deferOutcome(context);

  return stream(context, async (out) => {
    const left = new AbortController();
    out.onAbort(() => left.abort());

    const say = async (line: DeployLine): Promise<void> => {
      if (line.kind === 'error') endAudit?.('failed');
      await out.write(`${JSON.stringify(line)}\n`);
    };

    let isOver = false;
    const heartbeat = setTimeout(async () => {
      await say({ kind: 'text', text: '' });
      if (!isOver) heartbeat.refresh();
    }, intervalMs);

    try {
      await act(say, left.signal);
      endAudit?.(undefined);
    } finally {
      // An exception comes here without an outcome.
      endAudit?.('failed');
      isOver = true;
      clearTimeout(heartbeat);
    }
  });
}
