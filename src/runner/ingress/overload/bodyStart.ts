import type { ServerResponse } from 'node:http';

/**
 * Resolves when a body of `bytes` is complete or fills the buffer of its request, or when the client has left. The
 * body stays unread. Until then a slow sender costs no connection to an instance, and no worker there.
 */
export function bodyStartOf(response: ServerResponse, bytes: number): Promise<void> {
  const request = response.req;
  const wanted = Math.min(bytes, request.readableHighWaterMark);

  return new Promise((resolve) => {
    const onEnd = (): void => {
      request.off('readable', onReadable);
      response.off('close', onEnd);
      resolve();
    };
    const onReadable = (): void => {
      if (request.readableLength >= wanted) onEnd();
    };

    request.on('readable', onReadable);
    response.on('close', onEnd);
  });
}
