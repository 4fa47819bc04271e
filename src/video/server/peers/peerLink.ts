import type { WebSocket } from 'ws';
import { redialMs } from '../limits.ts';

/** Keeps a WebSocket open to the peer that has a role. */
export class PeerLink {
  readonly #dial: (peer: string) => WebSocket | undefined;
  #peer = '';
  #timer: NodeJS.Timeout | undefined;
  socket: WebSocket | undefined;

  /** `dial` opens a socket and adds its listeners. */
  constructor(dial: (peer: string) => WebSocket | undefined) {
    this.#dial = dial;
  }

  /** An empty name closes the link. */
  follow(peer: string): void {
    if (peer === this.#peer) return;
    this.#peer = peer;
    clearTimeout(this.#timer);
    this.socket?.terminate();
    this.socket = undefined;
    if (peer !== '') this.#open();
  }

  #open(): void {
    const socket = this.#dial(this.#peer);
    const retry = (): void => {
      if (this.socket === socket) this.#timer = setTimeout(() => this.#open(), redialMs);
    };
    this.socket = socket;
    if (socket === undefined) retry();
    else socket.once('close', retry);
  }
}
