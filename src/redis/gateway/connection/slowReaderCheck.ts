import { deafMsMax, slowestBytesPerMs } from '../limits.ts';

/** The services of the connection that the check needs. */
interface ReadingHost {
  /** Calls `then` after the delay, unless the connection is closed before. */
  after(delayMs: number, then: () => void): void;
  /** Disconnects a client that does not read. */
  cut(): void;
}

/** Checks whether a client reads its replies. */
export class SlowReaderCheck {
  readonly #host: ReadingHost;
  /** Written bytes are waiting for the client to read them. */
  isCongested = false;
  /** Written bytes that the client has not read, according to the last report. */
  waitingBytes = 0;
  /** How often the client has read everything that was written. */
  #drains = 0;
  #isWaiting = false;

  constructor(host: ReadingHost) {
    this.#host = host;
  }

  congested(waitingBytes: number): void {
    this.isCongested = true;
    this.waitingBytes = waitingBytes;
  }

  drained(): void {
    this.isCongested = false;
    this.waitingBytes = 0;
    this.#drains++;
  }

  /**
   * Called when many more replies are held for this client. Gives it time to read the bytes in transit, then checks
   * again.
   */
  begin(): void {
    if (this.#isWaiting || !this.isCongested) return;

    const drains = this.#drains;
    this.#isWaiting = true;
    this.#host.after(deafMsMax + this.waitingBytes / slowestBytesPerMs, () => {
      this.#isWaiting = false;
      if (this.isCongested && drains === this.#drains) this.#host.cut();
      else this.begin();
    });
  }
}
