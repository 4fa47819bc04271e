import type { Bytes } from '../../foundation/base/index.ts';
import type { Channel, ViewerHost } from './host.ts';
import { reconnectMs, reconnectMsMax } from './limits.ts';
import type { HubMessage, ViewerMessage } from './messages.ts';
import type { Mirrors } from './transfer/mirrors.ts';

export interface HubSocketHost {
  onWelcome(ticket: Bytes, wallMs: number | undefined): void;
  onClose(): void;
  onMessage(message: Exclude<HubMessage, { kind: 'welcome' }>): void;
}

/** The WebSocket of a viewer. While it is wanted, it is opened again after each failure, at another peer. */
export class HubSocket {
  readonly #world: ViewerHost;
  readonly #host: HubSocketHost;
  readonly #mirrors: Mirrors;
  readonly #publicKey: Bytes;
  #channel: Channel<ViewerMessage> | undefined;
  #resumption: Bytes | undefined;
  #isWanted = false;
  #isPausing = false;
  #pauseMs = reconnectMs;
  #isReady = false;

  constructor(world: ViewerHost, host: HubSocketHost, mirrors: Mirrors, publicKey: Bytes) {
    this.#world = world;
    this.#host = host;
    this.#mirrors = mirrors;
    this.#publicKey = publicKey;
  }

  /** Whether a peer has welcomed this viewer. Messages are dropped until then. */
  get isReady(): boolean {
    return this.#isReady;
  }

  setWanted(isWanted: boolean): void {
    this.#isWanted = isWanted;
    if (isWanted) this.#open();
    else this.#close();
  }

  /** Moves to the current mirror. */
  reopen(): void {
    this.#close();
    this.#open();
  }

  send(message: ViewerMessage): void {
    if (this.#isReady) this.#channel?.send(message);
  }

  #open(): void {
    if (!this.#isWanted || this.#isPausing || this.#channel !== undefined) return;
    const mirror = this.#mirrors.current;
    this.#channel = this.#world.openSocket(mirror, {
      onOpen: () => this.#channel?.send({ kind: 'hello', publicKey: this.#publicKey, resumption: this.#resumption }),
      onMessage: (message) => this.#receive(message),
      onClose: () => this.#lose(mirror),
    });
  }

  #receive(message: HubMessage): void {
    if (message.kind !== 'welcome') return this.#host.onMessage(message);
    this.#resumption = message.resumption;
    this.#isReady = true;
    this.#pauseMs = reconnectMs;
    this.#host.onWelcome(message.ticket, message.wallMs);
  }

  #lose(mirror: number): void {
    this.#close();
    this.#isPausing = true;
    this.#mirrors.fail(mirror);
    this.#world.after(this.#pauseMs * (0.5 + this.#world.fraction()), () => {
      this.#isPausing = false;
      this.#open();
    });

    this.#pauseMs = Math.min(2 * this.#pauseMs, reconnectMsMax);
  }

  #close(): void {
    this.#channel?.close();
    this.#channel = undefined;
    this.#isReady = false;
    this.#host.onClose();
  }
}
