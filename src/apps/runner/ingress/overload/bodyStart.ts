import type { ServerResponse } from 'node:http';
import { bodySilenceMsMax } from './limits.ts';
import { sendTimeout } from './refusals.ts';

/**
 * Resolves when a body of `bytes` is complete or fills the buffer of its request, or when the client has left. The
 * body stays unread. Until then a slow sender costs no connection to an instance, and no worker there. A silent
 * one gets 408, because no timeout of the application applies yet.
 */
export function bodyStartOf(response: ServerResponse, bytes: number): Promise<void> {
  const request = response.req;
  const wanted = Math.min(bytes, request.readableHighWaterMark);

  return new Promise((resolve) => {
    const timeout = setTimeout(() => {
      onEnd();
      sendTimeout(response);
    }, bodySilenceMsMax);

    const onEnd = (): void => {
      clearTimeout(timeout);
      request.off('readable', onReadable);
      response.off('close', onEnd);
      resolve();
    };
    const onReadable = (): void => {
      if (request.readableLength >= wanted) onEnd();
      else timeout.refresh();
    };

    request.on('readable', onReadable);
    response.on('close', onEnd);
  });
}
