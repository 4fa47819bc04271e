import { readSync, writeSync } from 'node:fs';
import { newBuffer } from './buffers.ts';
import { messageBytesMax } from './limits.ts';
import type { FileOwner } from './owners.ts';

/** A file, a folder or a link. Paths and targets are bytes in `latin1`. */
export type Entry = { readonly owner?: FileOwner } & (
  | { readonly type: 'file'; readonly size: number; readonly mode: number; readonly mtimeMs: number }
  | { readonly type: 'folder'; readonly mode?: number }
  | { readonly type: 'link'; readonly target: string }
);

export type FileEntry = Extract<Entry, { readonly type: 'file' }>;
export type Range = readonly [from: number, to: number];

/** The format with staged files, ranges of hashes and `Coverage`. Format 1 has no number. */
export const linkFormat = 2;

/** A copy has all SQLite commits, and all other writes, from before these times. */
export interface Coverage {
  readonly commitsMs: number;
  readonly filesMs: number;
}

/** A change of the copy. Repeating all changes of an update gives the same result. */
export type Change =
  | { readonly kind: 'remove'; readonly path: string }
  | { readonly kind: 'write'; readonly path: string; readonly offset: number }
  | { readonly kind: 'merge'; readonly path: string; readonly id: number; readonly ranges: readonly Range[] }
  | { readonly kind: 'put'; readonly path: string; readonly entry: Entry }
  | { readonly kind: 'commit'; readonly version: number; readonly coverage?: Coverage | null };

/**
 * `stage` stores bytes for a later `merge`, or until `discard`. A round ends with `commit`, or without changes with
 * `ping`; their `coverage` is in milliseconds since 1970, and null until the copy was complete once. In format 1,
 * `keep` or `drop` ends the changes of each file.
 */
export type Request =
  | Change
  | { readonly kind: 'keep' | 'drop' | 'list' }
  | { readonly kind: 'ping'; readonly coverage?: Coverage | null }
  | { readonly kind: 'stage'; readonly id: number; readonly offset: number }
  | { readonly kind: 'discard'; readonly id: number }
  | { readonly kind: 'hashes'; readonly path: string; readonly range?: Range };

export interface Listing {
  readonly format?: number;
  readonly version: number;
  readonly entries: readonly (readonly [path: string, entry: Entry])[];
}

/** A line that the program writes to its standard error. The times of a sender are monotonic. */
export interface Status extends Partial<Coverage> {
  /** The version of the copy. */
  readonly version?: number;
  /** After a round of a sender: the size, when the round began, and the last mark that the copy has covered. */
  readonly bytes?: number;
  readonly roundMs?: number;
  readonly mark?: string | undefined;
  readonly problem?: string;
  /** A sender asks the runner to suspend the writers of the folder, or to resume them. */
  readonly mustSuspend?: boolean;
  /** A single copy has all files as they were at one moment. */
  readonly isAligned?: boolean;
  /** A receiver has replaced a file that it should have preserved. */
  readonly lacksRoom?: boolean;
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
  const bytes = newBuffer(length);
  for (let at = 0; at < length;) {
    const read = readSync(descriptor, bytes, at, length - at, null);
    if (read === 0) return undefined;
    at += read;
  }
  return bytes;
}

export function writeAll(descriptor: number, bytes: Buffer, position?: number): void {
  for (let at = 0; at < bytes.length;)
    at += writeSync(descriptor, bytes, at, bytes.length - at, position === undefined ? null : position + at);
}

/** The sender's side of a link. */
export interface Link {
  send(request: Request, bytes?: Buffer): void;
  /** Sends requests, and blocks until their replies have arrived. */
  ask<T>(requests: readonly Request[]): T[];
}

/** A link over standard input and output. */
export class StandardLink implements Link {
  readonly #heldBytesMax: number;
  #held: Buffer[] = [];
  #heldBytes = 0;

  constructor(heldBytesMax: number) {
    this.#heldBytesMax = heldBytesMax;
  }

  send(request: Request, bytes?: Buffer): void {
    this.#held.push(encodeMessage(request, bytes));
    this.#heldBytes += this.#held.at(-1)!.length;
    if (this.#heldBytes > this.#heldBytesMax) this.#flush();
  }

  ask<T>(requests: readonly Request[]): T[] {
    for (const request of requests) this.send(request);
    this.#flush();

    return requests.map(() => {
      const reply = readMessage<T>(0);
      if (reply === undefined) throw new Error('the link has ended');
      return reply.value;
    });
  }

  #flush(): void {
    writeAll(1, Buffer.concat(this.#held));
    this.#held = [];
    this.#heldBytes = 0;
  }
}
