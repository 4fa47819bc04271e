import { type Bytes, must, parseBy, Reader, type Result, type Schema, Writer } from '../base/index.ts';
import type { Recipient } from './ref.ts';

/** Encodes references when events leave a system for another peer, where a local reference has no meaning. */
export interface RefCodec {
  /** Identifies this system, to distinguish its questions from those of other systems. */
  readonly home: string;
  /** Writes a reference. The receiving peer can send it events of this schema. */
  writeReference(writer: Writer, recipient: Recipient<never>, event: Schema<unknown>): void;
  /** Reads a reference. The result accepts events of this schema. */
  readReference(reader: Reader, event: Schema<unknown>): Recipient<unknown>;
}

class BorderWriter extends Writer {
  refCodec: RefCodec | undefined = undefined;
}

class BorderReader extends Reader {
  readonly refCodec: RefCodec;

  constructor(refCodec: RefCodec, bytes: Bytes) {
    super(bytes);
    this.refCodec = refCodec;
  }
}

const scratch = new BorderWriter();

/** Encodes a value that goes to another peer, as an exact copy. */
export function encodeWithRefs<T>(refCodec: RefCodec, schema: Schema<T>, value: T): Bytes {
  scratch.reset();
  scratch.refCodec = refCodec;
  schema.write(scratch, value);
  return scratch.take();
}

/** Decodes a value from another peer. Fails with a reason if it is invalid. */
export function parseWithRefs<T>(refCodec: RefCodec, schema: Schema<T>, bytes: Bytes): Result<T, string> {
  return parseBy(schema, new BorderReader(refCodec, bytes));
}

/** The reference codec in use; undefined if the value goes to another thread or to disk. */
export function borderOf(stream: Writer | Reader): RefCodec | undefined {
  return stream instanceof BorderWriter || stream instanceof BorderReader ? stream.refCodec : undefined;
}

/**
 * The schema of a reference within an event to another peer: `event(record({ reply: reference(text) }))`. The receiving
 * peer can send it events of the given schema. They arrive in order with all other events from that component.
 */
export function reference<E>(event: Schema<E>): Schema<Recipient<E>> {
  const known = event as Schema<unknown>;
  const crossed = (stream: Writer | Reader): RefCodec =>
    must(
      borderOf(stream),
      () => 'a reference goes to other peers alone: nothing stands for it in a worker or on a disk',
    );
  return {
    write: (writer, recipient) => crossed(writer).writeReference(writer, recipient as Recipient<never>, known),
    read: (reader) => crossed(reader).readReference(reader, known) as Recipient<E>,
  };
}
