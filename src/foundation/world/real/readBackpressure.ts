import type { Socket } from 'node:net';

/**
 * Limits the bytes that were read from a stream but not handled yet, so that an overloaded peer slows down its senders.
 * The user of the stream can pause it in addition.
 */
export class ReadBackpressure {
  readonly #socket: Socket;
  readonly #waitingBytesMax: number;
  #waitingBytes = 0;
  #isPaused = false;

  constructor(socket: Socket, waitingBytesMax: number) {
    this.#socket = socket;
    this.#waitingBytesMax = waitingBytesMax;
  }

  /** Bytes were read and reported. */
  received(bytes: number): void {
    this.#waitingBytes += bytes;
    if (this.#waitingBytes > this.#waitingBytesMax) this.#socket.pause();
  }

  /** Bytes were handled. */
  processed(bytes: number): void {
    this.#waitingBytes -= bytes;
    this.#flowAgain();
  }

  pause(): void {
    this.#isPaused = true;
    this.#socket.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#flowAgain();
  }

  #flowAgain(): void {
    if (!this.#isPaused && this.#waitingBytes <= this.#waitingBytesMax / 2) this.#socket.resume();
  }
}
