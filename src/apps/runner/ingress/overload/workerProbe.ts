import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Backend } from '../backend.ts';

const probe = 'OPTIONS / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n';

/** Whether an instance reacts to a request in time, in whatever way. */
export async function hasFreeWorker(backend: Pick<Backend, 'connect'>, timeoutMs: number): Promise<boolean> {
  // An instance that refuses connections is not blocked by a client.
  const connecting = backend.connect().catch(() => undefined);
  let timeout: NodeJS.Timeout | undefined;

  const hasReacted = await new Promise<boolean>((resolve) => {
    // The response may have arrived while this process was busy.
    timeout = setTimeout(() => void nextTurn(false).then(resolve), timeoutMs);

    void connecting.then((socket) => {
      if (socket === undefined) return resolve(true);

      for (const event of ['data', 'error', 'close']) socket.on(event, () => resolve(true));
      socket.resume().write(probe);
      timeout?.refresh();
    });
  });

  clearTimeout(timeout);
  void connecting.then((socket) => socket?.destroy());
  return hasReacted;
}
