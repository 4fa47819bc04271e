import { type ByteSlice, type Bytes, copyBytes, MalformedError, Reader, type Schema, Writer } from '../base/index.ts';
import type { Address } from './network.ts';

/** Version of the frame format. Frames of another version are refused. */
export const wireVersion = 1;

/** A system id as it is stored in frames: eight bytes, compared as two numbers. */
export interface WireSystem {
  readonly high: number;
  readonly low: number;
}

/** The sender of a frame. */
export interface Sender {
  readonly system: WireSystem;
  /** The address on which it listens for other peers. */
  readonly from: Address;
}

/** The header of all frames of a peer. It is built once, and again when the peer's system changes. */
export interface FrameStart extends Sender {
  /** Space for the frame length, then version, system id and the sender's address. */
  readonly bytes: Bytes;
}

/** An outgoing frame: its header, and its messages in a buffer that it shares with other frames. */
export interface Frame extends ByteSlice {
  readonly start: FrameStart;
}

export function wireSystem(systemId: string): WireSystem {
  return { high: Number.parseInt(systemId.slice(0, 8), 16), low: Number.parseInt(systemId.slice(8), 16) };
}

export function systemIdOf(system: WireSystem): string {
  return system.high.toString(16).padStart(8, '0') + system.low.toString(16).padStart(8, '0');
}

/** A frame begins with the number of bytes that follow, so that a stream can be cut into frames. */
export const frameLengthBytes = 4;

export function frameStart(system: WireSystem, from: Address): FrameStart {
  const writer = new Writer();
  writer.u32(0);
  writer.u8(wireVersion);
  writer.u32(system.high);
  writer.u32(system.low);
  writer.text(from);
  return { system, from, bytes: writer.take() };
}

/** Frames shorter than this are copied into one buffer. */
const wholeBytesMax = 16 * 1024;

/** The length of a frame on the wire, in bytes. */
export function frameBytes({ start, at, end }: Frame): number {
  return start.bytes.length + end - at;
}

/** Collects the messages to one peer: tag, length and bytes of each. */
export class FrameWriter {
  readonly #writer = new Writer();
  #messages = 0;
  #lastBytes = 0;

  get messages(): number {
    return this.#messages;
  }

  get length(): number {
    return this.#writer.length;
  }

  /** The length in bytes of the message added last; 0 after the frame was taken. */
  get lastBytes(): number {
    return this.#lastBytes;
  }

  /** Adds a message. */
  add<T>(tag: number, schema: Schema<T>, message: T): void {
    this.#messages++;
    this.#writer.u8(tag);
    this.#lastBytes = this.#writer.sized(schema, message);
  }

  /** Adds a copy of the last message of another writer, without encoding it again. */
  addLastOf(other: FrameWriter, tag: number): void {
    this.#messages++;
    this.#writer.u8(tag);
    this.#lastBytes = other.#lastBytes;
    this.#writer.sizedEnd(other.#writer, other.#lastBytes);
  }

  /** Returns the collected messages as a frame that shares its buffer with other frames, and empties the writer. */
  take(start: FrameStart): Frame {
    const { bytes, at, end } = this.#writer.takePart();
    this.#reset();
    return { start, bytes, at, end };
  }

  /** Like `take`, but returns the whole frame in one buffer, with its length in front. */
  takeWhole(start: FrameStart): Bytes {
    const whole = this.#writer.takeBehind(start.bytes);
    putLength(whole, whole.length);
    this.#reset();
    return whole;
  }

  /** Like `takeWhole`, but returns buffers to be written one after the other, so that a large message is not copied. */
  takePieces(start: FrameStart): readonly Bytes[] {
    if (this.length < wholeBytesMax) return [this.takeWhole(start)];

    const first = copyBytes(start.bytes);
    putLength(first, first.length + this.length);
    const pieces = [first, ...this.#writer.takePieces()];
    this.#reset();
    return pieces;
  }

  #reset(): void {
    this.#writer.reset();
    this.#messages = 0;
    this.#lastBytes = 0;
  }
}

/** Writes the number of bytes that follow the length field into this field. */
function putLength(start: Uint8Array, frameLength: number): void {
  const behind = frameLength - frameLengthBytes;
  for (let i = 0; i < frameLengthBytes; i++) start[i] = behind >>> (8 * i);
}

/** Iterates over the messages of a frame. Throws MalformedError if the frame ends in the middle of a message. */
export class MessageCursor {
  readonly #reader: Reader;
  tag = 0;
  /** The message's bytes: from `at` (included) to `end` (excluded). */
  at = 0;
  end = 0;

  constructor(bytes: Bytes, at: number, end: number) {
    this.#reader = new Reader(bytes, at, end);
  }

  /** Moves to the next message. Returns false if there is none. */
  next(): boolean {
    const reader = this.#reader;
    if (reader.remaining === 0) return false;

    this.tag = reader.u8();
    const length = reader.varint();
    this.at = reader.skip(length);
    this.end = this.at + length;
    return true;
  }
}

/**
 * Reads the sender of a frame and the offset of its first message. Reading is cheaper if the sender's address equals
 * `likely`. Throws MalformedError.
 */
export function readSender(bytes: Bytes, likely: Address = ''): Sender & { readonly messagesAt: number } {
  const reader = new Reader(bytes, frameLengthBytes);
  const version = reader.u8();
  if (version !== wireVersion)
    throw new MalformedError(`it speaks wire version ${version}, and this peer ${wireVersion}`);

  const system = { high: reader.u32(), low: reader.u32() };
  const from = reader.textLike(likely);
  return { system, from, messagesAt: reader.at };
}

/** The address of a frame's sender; undefined if the frame is malformed. */
export function addressOfSender(bytes: Bytes): Address | undefined {
  try {
    return readSender(bytes).from;
  } catch (error) {
    if (error instanceof MalformedError) return undefined;
    throw error;
  }
}
