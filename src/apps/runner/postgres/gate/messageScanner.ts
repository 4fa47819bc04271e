const headerBytes = 5;
const noBody = Buffer.alloc(0);

/** Finds the messages in a stream of PostgreSQL's protocol, without copying those that the gate only passes on. */
export class MessageScanner {
  readonly #bodyBytesMax: (type: string) => number;
  readonly #header = Buffer.alloc(headerBytes);
  #headerLength = 0;
  #type = '';
  /** The bytes of the current body that have not arrived, and those of them that are wanted. */
  #left = 0;
  #wanted = 0;
  #parts: Buffer[] = [];

  /** `bodyBytesMax` returns how much of the body of a type is wanted. */
  constructor(bodyBytesMax: (type: string) => number) {
    this.#bodyBytesMax = bodyBytesMax;
  }

  /** Whether the stream so far ends with a whole message. */
  get isBetweenMessages(): boolean {
    return this.#headerLength === 0;
  }

  /**
   * Calls `onMessage` for each message that ends in the chunk. `start` and `end` are its offsets there; `start` is -1 if
   * it began in an earlier chunk. Returns false if the stream is invalid.
   */
  scan(chunk: Buffer, onMessage: (type: string, body: Buffer, start: number, end: number) => void): boolean {
    for (let at = 0; at < chunk.length;) {
      const start = this.#headerLength === 0 ? at : -1;
      if (this.#headerLength < headerBytes) {
        while (this.#headerLength < headerBytes && at < chunk.length) this.#header[this.#headerLength++] = chunk[at++]!;
        if (this.#headerLength < headerBytes) return true;
        this.#type = String.fromCharCode(this.#header[0]!);
        this.#left = this.#header.readInt32BE(1) - 4;
        if (this.#left < 0) return false;
        this.#wanted = Math.min(this.#left, this.#bodyBytesMax(this.#type));
      }

      const size = Math.min(this.#left, chunk.length - at);
      const kept = Math.min(size, this.#wanted);
      if (kept > 0) this.#parts.push(chunk.subarray(at, at + kept));
      this.#wanted -= kept;
      this.#left -= size;
      at += size;
      if (this.#left > 0) return true;

      const parts = this.#parts;
      if (parts.length > 0) this.#parts = [];
      this.#headerLength = 0;
      onMessage(this.#type, parts.length > 1 ? Buffer.concat(parts) : (parts[0] ?? noBody), start, at);
    }
    return true;
  }
}
