/** The time limit for the body of a request. That of Node cannot be lifted for one request. */
import type { IncomingMessage } from 'node:http';
import { httpBodyMsMax } from '../core/limits.ts';

const timeouts = new WeakMap<IncomingMessage, NodeJS.Timeout>();

export function limitBodyTime(request: IncomingMessage): void {
  const { headers, socket } = request;
  if (headers['content-length'] === undefined && headers['transfer-encoding'] === undefined) return;

  const timeout = setTimeout(() => request.complete || socket.destroy(), httpBodyMsMax).unref();
  timeouts.set(request, timeout);
  request.once('close', () => clearTimeout(timeout));
}

/** For a request that lasts as long as its response. */
export function liftBodyTimeLimit(request: IncomingMessage): void {
  clearTimeout(timeouts.get(request));
}
