import { type Key, keyOfBytes, type Schema } from '../../../foundation/base/index.ts';

/** The id of a stream entry: 8 bytes of time and 8 bytes of sequence number, big-endian. So ids compare as strings. */
export type StreamId = Key;

const streamIdBytes = 16;
const wordMax = 0xffff_ffffn;
export const idPartMax = 2n ** 64n - 1n;
export const lowestId: StreamId = '\0'.repeat(streamIdBytes);
export const highestId: StreamId = '\xff'.repeat(streamIdBytes);

export const streamId: Schema<StreamId> = {
  write: (writer, id) => {
    for (let at = 0; at < streamIdBytes; at += 4) writer.u32(wordAt(id, at));
  },
  read: (reader) => idOfWords(reader.u32(), reader.u32(), reader.u32(), reader.u32()),
};

export function idOf(ms: bigint, sequence: bigint): StreamId {
  return idOfWords(Number(ms >> 32n), Number(ms & wordMax), Number(sequence >> 32n), Number(sequence & wordMax));
}

/** The first id of a millisecond. */
export function firstIdAt(timeMs: number): StreamId {
  return idOfWords(timeMs / 2 ** 32, timeMs, 0, 0);
}

export function msOfId(id: StreamId): bigint {
  return partAt(id, 0);
}

export function sequenceOfId(id: StreamId): bigint {
  return partAt(id, 8);
}

/** The id as Redis writes it: `ms-sequence`. */
export function textOfId(id: StreamId): string {
  return `${printedPartAt(id, 0)}-${printedPartAt(id, 8)}`;
}

/** Parses `ms-sequence`, or `ms` with the given sequence number. Undefined for anything else. */
export function parseId(text: string, missingSequence = 0n): StreamId | undefined {
  const match = /^\+?(\d{1,64})(?:-\+?(\d{1,64}))?$/.exec(text);
  if (match === null) return undefined;
  const ms = BigInt(match[1]!);
  const sequence = match[2] === undefined ? missingSequence : BigInt(match[2]);
  return ms > idPartMax || sequence > idPartMax ? undefined : idOf(ms, sequence);
}

/** The next higher id, if there is one. */
export function idAfter(id: StreamId): StreamId | undefined {
  return step(id, 1, '\xff', '\0');
}

/** The next lower id, if there is one. */
export function idBefore(id: StreamId): StreamId | undefined {
  return step(id, -1, '\0', '\xff');
}

function step(id: StreamId, by: 1 | -1, overflowing: string, wrapped: string): StreamId | undefined {
  const low = wordAt(id, 12) + by;
  if (low >= 0 && low < 2 ** 32) return idOfWords(wordAt(id, 0), wordAt(id, 4), wordAt(id, 8), low);

  let at = streamIdBytes - 1;
  while (id[at] === overflowing) at--;
  if (at < 0) return undefined;
  return (id.slice(0, at) + String.fromCharCode(id.charCodeAt(at) + by)).padEnd(streamIdBytes, wrapped);
}

const idBytes = new Uint8Array(streamIdBytes);
const idView = new DataView(idBytes.buffer);

function idOfWords(msHigh: number, msLow: number, sequenceHigh: number, sequenceLow: number): StreamId {
  idView.setUint32(0, msHigh);
  idView.setUint32(4, msLow);
  idView.setUint32(8, sequenceHigh);
  idView.setUint32(12, sequenceLow);
  return keyOfBytes(idBytes);
}

function partAt(id: StreamId, at: number): bigint {
  return (BigInt(wordAt(id, at)) << 32n) | BigInt(wordAt(id, at + 4));
}

/** Numbers are faster, where they are exact. */
function printedPartAt(id: StreamId, at: number): number | bigint {
  const part = wordAt(id, at) * 2 ** 32 + wordAt(id, at + 4);
  return Number.isSafeInteger(part) ? part : partAt(id, at);
}

function wordAt(id: StreamId, at: number): number {
  let word = 0;
  for (let i = at; i < at + 4; i++) word = word * 0x100 + id.charCodeAt(i);
  return word;
}
