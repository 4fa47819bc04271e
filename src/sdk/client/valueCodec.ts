import { allocate, type Bytes, bytesOfText, textOfBytes } from '../../foundation/base/index.ts';

/**
 * Converts values of a program to bytes and back. `decode` gets a copy. It may throw if another program wrote something
 * else: the reader then gets an error that names the key.
 */
export interface ValueCodec<V> {
  encode(value: V): Bytes;
  decode(bytes: Bytes): V;
}

/** Any JSON value. The type is only declared: values are not validated when they are read. */
export function json<V = unknown>(): ValueCodec<V> {
  return {
    encode: (value) => {
      const said: string | undefined = JSON.stringify(value);
      if (said === undefined)
        throw new TypeError(`JSON cannot represent a value of type ${typeof value}. Write null, or delete the key`);
      return bytesOfText(said);
    },
    decode: (bytes) => JSON.parse(textOfBytes(bytes)) as V,
  };
}

/** Strings, encoded as UTF-8. */
export const text: ValueCodec<string> = {
  encode: (value) => {
    // Any other type would be encoded as the empty string, so all numbers would become the same key, for example.
    if (typeof value !== 'string') throw new TypeError(`expected a string, got ${typeof value}. Use String(...)`);
    return bytesOfText(value);
  },
  decode: textOfBytes,
};

/** Plain bytes. Written and read values are copies, so a program can reuse its buffers. */
export const bytes: ValueCodec<Bytes> = {
  encode: (value) => {
    refuseOthers(value);
    const copy = allocate(value.length);
    copy.set(value);
    return copy;
  },
  decode: (copy) => copy,
};

/**
 * Throws for anything but a Uint8Array. A copy of another value would be empty, or as many zero bytes as a number says.
 */
export function refuseOthers(value: Bytes): void {
  if (!(value instanceof Uint8Array)) throw new TypeError(`expected a Uint8Array, got ${typeof value}`);
}
