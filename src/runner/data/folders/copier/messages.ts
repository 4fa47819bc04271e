import { readSync, writeSync } from 'node:fs';
import { heldBytesMax, messageBytesMax } from './limits.ts';

/** A file, a folder or a link. Paths and targets are bytes in `latin1`. */
export type Entry =
  | { readonly type: 'file'; readonly size: number; readonly mode: number; readonly mtimeMs: number }
  | { readonly type: 'folder' }
  | { readonly type: 'link'; readonly target: string };

/** A change of the copy. Repeating all changes of an update gives the same result. */
export type Change =
  | { readonly kind: 'remove'; readonly path: string }
  | { readonly kind: 'write'; readonly path: string; readonly offset: number }
  | { readonly kind: 'put'; readonly path: string; readonly entry: Entry }
  | { readonly kind: 'commit'; readonly version: number };

/** `keep` and `drop` end the changes of one file or database. `list` and `hashes` ask about the copy. */
export type Request =
  | Change
  | { readonly kind: 'keep' | 'drop' | 'list' | 'ping' }
  | { readonly kind: 'hashes'; readonly path: string };

export interface Listing {
  readonly version: number;
  readonly entries: readonly (readonly [path: string, entry: Entry])[];
}

/** A line that the program writes to its standard error. */
export interface Status {
  /** The version of the copy. */
  readonly version?: number;
  /** After a round of a sender: the size, how long ago the round began, and the mark if it has covered all files. An empty mark means that the copy is outdated. */
  readonly bytes?: number;
  readonly ageMs?: number;
  readonly mark?: string;
  readonly problem?: string;
}

export function printStatus(status: Status): void {
  writeAll(2, Buffer.from(`${JSON.stringify(status)}\n`));
}

const noBytes = Buffer.alloc(0);

/** A message is two lengths, JSON and bytes. */
export function encodeMessage(value: unknown, bytes: Buffer = noBytes): Buffer {
  const head = Buffer.alloc(8);
  const json = Buffer.from(JSON.stringify(value));
  head.writeUInt32BE(json.length);
  head.writeUInt32BE(bytes.length, 4);
  return Buffer.concat([head, json, bytes]);
}

/** Blocks until a message has arrived. Returns undefined at the end of the input, also within a message. */
export function readMessage<T>(descriptor: number): { readonly value: T; readonly bytes: Buffer } | undefined {
  const head = readExactly(descriptor, 8);
  if (head === undefined) return undefined;

  const jsonLength = head.readUInt32BE();
  const length = head.readUInt32BE() + head.readUInt32BE(4);
  if (length > messageBytesMax) throw new Error(`a message has ${length} bytes`);

  const body = readExactly(descriptor, length);
  return body && { value: JSON.parse(body.toString('utf8', 0, jsonLength)), bytes: body.subarray(jsonLength) };
}

function readExactly(descriptor: number, length: number): Buffer | undefined {
  const bytes = Buffer.allocUnsafe(length);
  for (let at = 0; at < length; ) {
    const read = readSync(descriptor, bytes, at, length - at, null);
    if (read === 0) return undefined;
    at += read;
  }
  return bytes;
}

export function writeAll(descriptor: number, bytes: Buffer, position?: number): void {
  for (let at = 0; at < bytes.length; )
    at += writeSync(descriptor, bytes, at, bytes.length - at, position === undefined ? null : position + at);
}

/** The sender's side of a link. */
export interface Link {
  send(request: Request, bytes?: Buffer): void;
  /** Sends a request, and blocks until its reply has arrived. */
  ask<T>(request: Request): T;
}

/** A link over standard input and output. */
export class StandardLink implements Link {
  #held: Buffer[] = [];
  #heldBytes = 0;

  send(request: Request, bytes?: Buffer): void {
    this.#held.push(encodeMessage(request, bytes));
    this.#heldBytes += this.#held.at(-1)!.length;
    if (this.#heldBytes > heldBytesMax) this.#flush();
  }

  ask<T>(request: Request): T {
    this.send(request);
    this.#flush();
    const reply = readMessage<T>(0);
    if (reply === undefined) throw new Error('the link has ended');
    return reply.value;
  }

  #flush(): void {
    writeAll(1, Buffer.concat(this.#held));
    this.#held = [];
    this.#heldBytes = 0;
  }
}
