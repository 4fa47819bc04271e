import { once } from 'node:events';
import { type Duplex, Writable } from 'node:stream';
import { unloggedLineBytesMax, unloggedStallMsMax } from '../limits.ts';

/** The first line of a transfer. `checkpoint`: the position of the shutdown in the log, such as `0/3000028`. */
export interface Offer {
  readonly checkpoint: string;
  readonly fileCount: number;
  readonly bytes: number;
}

/** The reply to an offer, and to its files. Any other line is the reason of a failure. */
export const accepted = 'ok';

/** A link with lines of text, and with a stream of bytes in pieces that each begin with a line for their length. */
export class TransferLink {
  readonly #link: Duplex;
  readonly #chunks: AsyncIterator<Buffer>;
  readonly #closed = new AbortController();
  #timeout: NodeJS.Timeout | undefined;
  #rest: Buffer = Buffer.alloc(0);

  constructor(link: Duplex, signal: AbortSignal) {
    const close = (): void => void link.destroy();
    this.#link = link;
    this.#chunks = link[Symbol.asyncIterator]();
    this.allow(unloggedStallMsMax);

    signal.addEventListener('abort', close, { signal: this.signal });
    link.once('close', () => {
      clearTimeout(this.#timeout);
      this.#closed.abort(new Error('the link has broken or stalled'));
    });
    if (signal.aborted) close();
  }

  /** Aborts when the link is closed. */
  get signal(): AbortSignal {
    return this.#closed.signal;
  }

  /** Sets the time without progress after which the link closes. */
  allow(ms: number): void {
    clearTimeout(this.#timeout);
    this.#timeout = setTimeout(() => this.#link.destroy(), ms).unref();
  }

  sendLine(line: string): void {
    this.#link.write(`${line.replaceAll('\n', ' ').slice(0, unloggedLineBytesMax / 4)}\n`);
  }

  async readLine(): Promise<string> {
    while (!this.#rest.includes('\n')) {
      if (this.#rest.length > unloggedLineBytesMax) throw new Error('the transfer has an invalid line');
      await this.#readMore();
    }

    return String(this.#take(this.#rest.indexOf('\n') + 1)).trim();
  }

  /** Sends all that `produce` writes. */
  async sendBytes(produce: (output: Writable) => Promise<void>): Promise<void> {
    const output = new Writable({
      write: (chunk: Buffer, _encoding, done) => {
        if (chunk.length > 0) this.sendLine(String(chunk.length));
        this.#timeout?.refresh();

        if (this.#link.write(chunk)) done();
        else void once(this.#link, 'drain', { signal: this.signal }).then(() => done(), done);
      },
    });

    await produce(output.on('error', () => this.close()));
    this.signal.throwIfAborted();
    await once(output.end(), 'finish', { signal: this.signal });
    this.sendLine('0');
  }

  async *readBytes(): AsyncGenerator<Buffer> {
    for (let left = Number(await this.readLine()); left > 0; left = Number(await this.readLine()))
      while (left > 0) {
        if (this.#rest.length === 0) await this.#readMore();

        const piece = this.#take(left);
        left -= piece.length;
        yield piece;
      }
  }

  close(): void {
    this.#link.destroy();
  }

  async #readMore(): Promise<void> {
    const { value, done } = await this.#chunks.next();
    if (done) throw new Error('the link has ended');

    this.#timeout?.refresh();
    this.#rest = this.#rest.length === 0 ? value : Buffer.concat([this.#rest, value]);
  }

  #take(bytesMax: number): Buffer {
    const piece = this.#rest.subarray(0, bytesMax);
    this.#rest = this.#rest.subarray(piece.length);

    return piece;
  }
}
