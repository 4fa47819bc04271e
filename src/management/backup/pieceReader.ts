import { type Bytes, checksum, failure, parse, type Result, success } from '../../foundation/base/index.ts';
import { pieceBytesMax } from './limits.ts';
import { type BackupRecord, piece, pieceHeaderBytes } from './piece.ts';

/** Decodes the pieces of a stream that arrives in chunks, and detects changes. */
export class PieceReader {
  #chunks: Bytes[] = [];
  #length = 0;
  #chain = 0;
  /** Offset of the next piece from the first one. */
  #at = 0;

  add(chunk: Bytes): void {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
  }

  /** Number of bytes of an incomplete piece: 0 after a complete stream. */
  get remaining(): number {
    return this.#length;
  }

  /** The next piece, whose values are views; undefined if more of the stream is needed. */
  next(): Result<BackupRecord | undefined, string> {
    if (this.#length < pieceHeaderBytes) return success(undefined);

    const head = this.#joined(pieceHeaderBytes);
    const header = new DataView(head.buffer, head.byteOffset);
    const length = header.getUint32(0);
    if (length > pieceBytesMax) return failure(`the length at byte ${this.#at} is invalid`);
    if (this.#length < pieceHeaderBytes + length) return success(undefined);

    const whole = this.#joined(pieceHeaderBytes + length);
    const body = whole.subarray(pieceHeaderBytes, pieceHeaderBytes + length);
    this.#chain = checksum(body, this.#chain);

    const isSame = new DataView(whole.buffer, whole.byteOffset).getUint32(4) === this.#chain;
    const parsed = isSame ? parse(piece, body) : undefined;
    if (!parsed?.ok) return failure(`the checksum at byte ${this.#at} does not match`);

    this.#chunks[0] = whole.subarray(pieceHeaderBytes + length);
    this.#length -= pieceHeaderBytes + length;
    this.#at += pieceHeaderBytes + length;
    return success(parsed.value);
  }

  /** Joins chunks until the first one has at least this length, and returns it. */
  #joined(length: number): Bytes {
    const first = this.#chunks[0]!;
    if (first.length >= length) return first;

    let gathered = 0;
    let count = 0;
    while (gathered < length) gathered += this.#chunks[count++]!.length;

    const joined = new Uint8Array(gathered);
    let at = 0;
    for (const chunk of this.#chunks.splice(0, count)) {
      joined.set(chunk, at);
      at += chunk.length;
    }

    this.#chunks.unshift(joined);
    return joined;
  }
}
