import { type Bytes, concatBytes, encode, parse, type Schema } from '../../foundation/base/index.ts';
import { type Cryptography, signatureBytes } from './cryptography.ts';

/** The byte that says what is signed, so that a signature for one purpose is invalid for the others. */
const tags = { announcement: 1, ticket: 2, resumption: 3, signal: 4 } as const;

/** The encoding of signed values: signature, tag, value. */
export class SignedFormat<T> {
  readonly #tag: number;
  readonly #schema: Schema<T>;

  constructor(purpose: keyof typeof tags, schema: Schema<T>) {
    this.#tag = tags[purpose];
    this.#schema = schema;
  }

  sign(cryptography: Cryptography, secretKey: Bytes, value: T): Bytes {
    const body = concatBytes([Uint8Array.of(this.#tag), encode(this.#schema, value)]);
    return concatBytes([cryptography.sign(secretKey, body), body]);
  }

  /** Returns the value without checking the signature; undefined if it is malformed. */
  read(signed: Bytes): T | undefined {
    if (signed[signatureBytes] !== this.#tag) return undefined;
    const parsed = parse(this.#schema, signed, signatureBytes + 1);
    return parsed.ok ? parsed.value : undefined;
  }

  isSignedBy(cryptography: Cryptography, publicKey: Bytes, signed: Bytes): boolean {
    return cryptography.verify(publicKey, signed.subarray(signatureBytes), signed.subarray(0, signatureBytes));
  }
}
