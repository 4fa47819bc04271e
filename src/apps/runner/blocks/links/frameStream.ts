import type { Duplex } from 'node:stream';
import { type Bytes, type Schema, Writer } from '../../../../foundation/base/index.ts';
import { batchBytesMax, batchMsMax, unjoinedBytesMin } from '../limits.ts';

export interface FrameListener {
  readonly bytesMax: number;
  onFrame(frame: Buffer): void;
  onClose(): void;
}

const lengthBytes = 4;
const writer = new Writer();

/** Messages on a stream, each after its length. It takes messages before the stream is open. */
export class FrameStream {
  #stream: Duplex | undefined;
  #listener: FrameListener | undefined;
  #unsent: Bytes[] = [];
  #unsentBytes = 0;
  #batchTimer: NodeJS.Timeout | undefined;
  #received: Buffer[] = [];
  #receivedBytes = 0;
  /** The bytes that must be there before more can be read. */
  #awaitedBytes = lengthBytes;
  isClosed = false;

  open(stream: Duplex): void {
    this.#stream = stream;
    stream.on('error', () => undefined).on('data', (chunk: Buffer) => this.#onData(chunk));
    stream.once('end', () => this.fail()).once('close', () => this.fail());
    if (this.isClosed || stream.destroyed) return this.fail();

    this.#sendBatch();
    this.listen(this.#listener);
  }

  /** Without a listener the stream pauses. */
  listen(listener: FrameListener | undefined): void {
    this.#listener = listener;

    if (listener === undefined) this.#stream?.pause();
    else this.#stream?.resume();
    queueMicrotask(() => this.#deliver());
  }

  /** A message that is not urgent waits a moment for others. */
  send<T>(schema: Schema<T>, message: T, isUrgent: boolean): void {
    if (this.isClosed) return;

    writer.reset();
    schema.write(writer, message);
    const length = Buffer.allocUnsafe(lengthBytes);
    length.writeUInt32LE(writer.length);

    this.#unsentBytes += lengthBytes + writer.length;
    this.#unsent.push(length, ...writer.takePieces());

    if (isUrgent || this.#unsentBytes >= batchBytesMax) this.#sendBatch();
    else this.#batchTimer ??= setTimeout(() => this.#sendBatch(), batchMsMax);
  }

  close(): void {
    this.isClosed = true;
    this.#listener = undefined;
    this.#stream?.destroy();
  }

  /** Closes the stream, and calls the listener's `onClose`. */
  fail(): void {
    const listener = this.#listener;

    this.close();
    listener?.onClose();
  }

  #sendBatch(): void {
    clearTimeout(this.#batchTimer);
    this.#batchTimer = undefined;
    if (this.#stream === undefined || this.#unsent.length === 0) return;

    // Each write of TLS is a record and a system call, so only long pieces are worth their own.
    for (const piece of joinShort(this.#unsent)) this.#stream.write(piece);
    this.#unsent = [];
    this.#unsentBytes = 0;
  }

  #onData(chunk: Buffer): void {
    this.#received.push(chunk);
    this.#receivedBytes += chunk.length;
    this.#deliver();
  }

  #deliver(): void {
    while (this.#listener !== undefined && this.#receivedBytes >= this.#awaitedBytes) {
      const bytes = joined(this.#received);
      const end = lengthBytes + bytes.readUInt32LE();
      if (end > lengthBytes + this.#listener.bytesMax) return this.fail();

      this.#awaitedBytes = end;
      if (bytes.length < end) return;

      this.#received = end === bytes.length ? [] : [bytes.subarray(end)];
      this.#receivedBytes -= end;
      this.#awaitedBytes = lengthBytes;
      this.#listener.onFrame(bytes.subarray(lengthBytes, end));
    }
  }
}

function joined<Chunk extends Bytes>(chunks: readonly Chunk[]): Chunk | Buffer {
  return chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
}

function joinShort(pieces: readonly Bytes[]): readonly Bytes[] {
  const groups: Bytes[][] = [[]];

  for (const piece of pieces) {
    if (piece.length >= unjoinedBytesMin) groups.push([piece], []);
    else groups.at(-1)!.push(piece);
  }

  return groups.filter((group) => group.length > 0).map(joined);
}
