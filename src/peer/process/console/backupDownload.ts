import type { Context } from 'hono';
import { writeBackup } from '../../../management/backup/writer/index.ts';
import type { PeerServices } from '../http/index.ts';

/**
 * Returns a backup of the whole system while it is written. A failure breaks the response, so that an incomplete file
 * does not look complete. `onEnd` is called in either case.
 */
export function downloadBackup({ status, fetch }: PeerServices, { req }: Context, onEnd: () => void): Response {
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const writer = writable.getWriter();
  const entry = { status: () => status.get(), fetch, onWait: () => undefined };

  // The body of a response to HEAD is never read.
  if (req.raw.method === 'HEAD') void readable.cancel();
  void writeBackup(entry, { write: (bytes) => writer.write(bytes.slice()) }, () => undefined)
    .then(
      () => writer.close(),
      (error) => writer.abort(error),
    )
    .catch(() => undefined)
    .finally(onEnd);
  return new Response(readable, { headers: { 'content-type': 'application/octet-stream' } });
}
