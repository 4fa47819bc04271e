import { handshakesMax, waitingStreamsMax } from './limits.ts';

/**
 * Limits the streams to one peer that are being opened at once. A thousand TLS handshakes that share the processor
 * would all miss their timeout, and be repeated.
 */
export class HandshakeQueue {
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  get isIdle(): boolean {
    return this.#running === 0;
  }

  async run<T>(handshake: () => Promise<T>): Promise<T> {
    if (this.#waiting.length >= waitingStreamsMax) throw new Error('too many streams wait to be opened');

    if (this.#running < handshakesMax) this.#running++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));

    try {
      return await handshake();
    } finally {
      // The next one inherits the place.
      const next = this.#waiting.shift();
      if (next === undefined) this.#running--;
      else next();
    }
  }
}
