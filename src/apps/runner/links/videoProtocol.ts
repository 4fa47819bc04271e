import { timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';

/** The paths of the video process for viewers, and for other peers. Only the relay forwards the second. */
export const viewerPathPrefix = '/.tv/';
export const peerPathPrefix = '/.tv-peer/';
/** Carries `VideoRoute.token`. */
export const tokenHeader = 'x-selfman-video';
/** Name the runner to which the tunnel forwards a WebSocket. */
export const peerHeader = 'x-selfman-peer';
export const relayHeader = 'x-selfman-relay';

export function hasToken({ headers }: IncomingMessage, token: string): boolean {
  const given = Buffer.from(String(headers[tokenHeader]));
  const expected = Buffer.from(token);
  return given.length === expected.length && timingSafeEqual(given, expected);
}

/** The way to the video process of this peer. */
export interface VideoRoute {
  /** `host:port` on loopback; empty while the process starts. */
  readonly address: string;
  /** Applications can reach loopback ports too, so the runner and the video process prove themselves with it. */
  readonly token: string;
}
