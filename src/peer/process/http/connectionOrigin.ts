/** The ways by which a connection reaches the HTTP interface, other than its port. */
import type { Socket } from 'node:net';

/** A client that has come through the ingress. Anybody can, so it needs a token (TOKEN-3). */
export interface PublicClient {
  readonly host: string;
  /** Its address has had too many failed logins lately. */
  readonly isBlocked: boolean;
  onFailedLogin(): void;
}

const origins = new WeakMap<Socket, 'peer' | PublicClient>();

export function setOrigin(socket: Socket, origin: 'peer' | PublicClient): void {
  origins.set(socket, origin);
}

/** Whether a connection is a stream from another peer. */
export function isFromPeer(socket: Socket): boolean {
  return origins.get(socket) === 'peer';
}

export function publicClientOf(socket: Socket): PublicClient | undefined {
  const origin = origins.get(socket);
  return origin === 'peer' ? undefined : origin;
}

/** The address from which a connection comes. */
export function clientHostOf(socket: Socket): string {
  return publicClientOf(socket)?.host ?? socket.remoteAddress ?? '';
}
