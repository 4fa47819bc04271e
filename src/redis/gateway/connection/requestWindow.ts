import {
  queueingMsMax,
  repliesBytesMax,
  requestBytesMax,
  requestsMax,
  stallMsMax,
  windowBytesMin,
  windowInitial,
} from '../limits.ts';

export interface Answered {
  readonly size: number;
  readonly calledMs: number;
  readonly tookMs: number;
}

/**
 * Limits the commands that one connection has in flight, by number and by bytes. Like the window of TCP it grows while
 * responses are fast and is halved when they queue up. So a client that sends more than the store executes waits in its
 * socket, where its commands have no timeout.
 */
export class RequestWindow {
  #commands = 0;
  #bytes = 0;
  #commandsMax = windowInitial;
  #bytesMax = windowBytesMin;
  #fastestMs = Number.POSITIVE_INFINITY;
  /** When the window was last halved. Commands that were sent before say nothing about the new one. */
  #halvedMs = Number.NEGATIVE_INFINITY;
  #isStalled = false;
  #meanReplyBytes = 0;

  get hasRoom(): boolean {
    return this.#commands < this.#commandsMax && this.#bytes < this.#bytesMax;
  }

  get isEmpty(): boolean {
    return this.#commands === 0;
  }

  get meanReplyBytes(): number {
    return Math.round(this.#meanReplyBytes);
  }

  enter(size: number): void {
    this.#commands++;
    this.#bytes += size;
  }

  leave({ size, calledMs, tookMs }: Answered): void {
    this.#fastestMs = Math.min(this.#fastestMs, tookMs);
    const queuedMs = tookMs - 2 * this.#fastestMs;
    this.#isStalled = queuedMs > stallMsMax / 2;
    if (queuedMs <= queueingMsMax) this.#bytesMax = Math.min(requestBytesMax, this.#bytesMax + size);
    else if (calledMs >= this.#halvedMs) {
      this.#halvedMs = calledMs + tookMs;
      this.#bytesMax = Math.max(windowBytesMin, Math.min(this.#bytes, this.#bytesMax) / 2);
      if (queuedMs > stallMsMax) this.#commandsMax = Math.ceil(this.#commandsMax / 2);
    }

    this.#commands--;
    this.#bytes -= size;
  }

  /** A reply of this size was written. Keeps the replies in progress within a memory limit, whatever their size. */
  onReply(replyBytes: number): void {
    this.#meanReplyBytes += (replyBytes - this.#meanReplyBytes) / 16;

    const fitting = Math.max(1, Math.floor(repliesBytesMax / (replyBytes + 1)));
    this.#commandsMax = Math.min(requestsMax, fitting, this.#commandsMax + (this.#isStalled ? 0 : 1));
  }
}
