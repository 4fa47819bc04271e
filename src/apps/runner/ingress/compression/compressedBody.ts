import type { ServerResponse } from 'node:http';
import type { Writable } from 'node:stream';
import { abortResponse, isBlocked, isOver, sendHead } from '../response.ts';
import type { Compressor, ResponseHead } from './compressor.ts';
import { compressedBytesMin } from './limits.ts';
import type { Coding } from './rules.ts';

/**
 * A proxied body on its way to an encoder. It joins the pieces that arrive together, because each write costs a flush.
 * The head waits for the end of the same tick, so a short body of unknown length is still sent as it is.
 */
export class CompressedBody {
  readonly #compressor: Compressor;
  readonly #response: ServerResponse;
  readonly #head: ResponseHead;
  readonly #coding: Coding;
  #pieces: Buffer[] = [];
  #isScheduled = false;
  #isComplete = false;
  /** Missing until the head is sent. */
  #target: Writable | undefined;

  constructor(compressor: Compressor, response: ServerResponse, head: ResponseHead, coding: Coding) {
    this.#compressor = compressor;
    this.#response = response;
    this.#head = head;
    this.#coding = coding;
    this.#schedule();
  }

  /** Returns false if the caller must wait for `drain`. */
  write(piece: Buffer): boolean {
    this.#pieces.push(piece);
    this.#schedule();

    return this.#target === this.#response ? !isBlocked(this.#response) : !this.#target?.writableNeedDrain;
  }

  once(event: 'drain', listener: () => void): void {
    this.#target!.once(event, listener);
  }

  end(): void {
    this.#isComplete = true;
    this.#schedule();
  }

  #schedule(): void {
    if (!this.#isScheduled) process.nextTick(() => this.#passOn());
    this.#isScheduled = true;
  }

  #passOn(): void {
    const bytes = this.#pieces.length === 1 ? this.#pieces[0]! : Buffer.concat(this.#pieces);
    this.#pieces = [];
    this.#isScheduled = false;

    // Overload protection may have refused the request meanwhile.
    const isAnswered = this.#target === undefined && this.#response.headersSent;
    if (isAnswered || isOver(this.#response)) return;

    try {
      this.#target ??= this.#sendHead(this.#isComplete && bytes.length < compressedBytesMin);
    } catch {
      // Node refuses some headers.
      abortResponse(this.#response);
      return;
    }

    if (this.#isComplete) this.#target.end(bytes);
    else if (bytes.length > 0) this.#target.write(bytes);
  }

  #sendHead(isShort: boolean): Writable {
    if (!isShort) return this.#compressor.begin(this.#response, this.#head, this.#coding);

    sendHead(this.#response, this.#head.status, this.#head.headers);
    return this.#response;
  }
}
