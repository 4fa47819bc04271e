import { describe, expect, test } from 'vitest';
import { bytesOfText, concatBytes, type Result } from '../../foundation/base/index.ts';
import { type BackupRecord, PieceReader, PieceWriter } from './index.ts';

const cell = { cell: '1', from: '', to: undefined, epoch: 3, index: 40, timeMs: 1_700_000_000_000.5 };
const rows = ['apple', 'kiwi', 'plum'].map((key, i) => ({
  key,
  value: bytesOfText(`a ${key}`.repeat(i * 50)),
  expiresAtMs: i === 1 ? 1_800_000_000_000 : undefined,
}));
const pieces: readonly BackupRecord[] = [
  { kind: 'system', systemId: 'ab', createdMs: 5, version: '1' },
  { kind: 'records', records: [{ name: 'policy', value: bytesOfText('{}'), expiresAtMs: undefined }] },
  { kind: 'cell', cell },
  { kind: 'rows', rows: rows.slice(0, 2) },
  { kind: 'rows', rows: rows.slice(2) },
  { kind: 'cellEnd', cell: '1', keys: 3 },
  { kind: 'end', cells: 1, keys: 3, bytes: 100 },
];

function written(): readonly Uint8Array[] {
  const writer = new PieceWriter();
  return pieces.map((piece) => writer.write(piece));
}

/** Reads a stream that arrives in chunks of one size. Returns its pieces and the error after them. */
function readAll(
  stream: Uint8Array,
  chunkBytes: number,
): { found: BackupRecord[]; error: string | undefined; rest: number } {
  const reader = new PieceReader();
  const found: BackupRecord[] = [];
  for (let at = 0; at < stream.length; at += chunkBytes) {
    reader.add(stream.subarray(at, at + chunkBytes));
    for (;;) {
      const next: Result<BackupRecord | undefined, string> = reader.next();
      if (!next.ok) return { found, error: next.error, rest: reader.remaining };
      if (next.value === undefined) break;
      found.push(next.value);
    }
  }
  return { found, error: undefined, rest: reader.remaining };
}

describe('the pieces of a backup', () => {
  test('are read back, however the stream is split into chunks', () => {
    const stream = concatBytes(written());
    for (const chunkBytes of [1, 3, 8, 64, 100_000]) {
      expect(readAll(stream, chunkBytes)).toEqual({ found: pieces, error: undefined, rest: 0 });
    }
  });

  test('are refused if any bit was flipped', () => {
    const stream = concatBytes(written());
    for (let at = 0; at < stream.length; at++) {
      const damaged = stream.slice();
      damaged[at]! ^= 1 << (at % 8);
      const { found, error, rest } = readAll(damaged, 1_000);
      expect(error !== undefined || rest > 0, `byte ${at}`).toBe(true);
      expect(pieces.slice(0, found.length)).toEqual(found);
    }
  });

  test('are recognized as incomplete if the stream ends within one', () => {
    const stream = concatBytes(written());
    const { found, rest } = readAll(stream.subarray(0, stream.length - 1), 1_000);
    expect(found).toEqual(pieces.slice(0, -1));
    expect(rest).toBeGreaterThan(0);
  });

  test('are refused if one is missing or two are swapped', () => {
    const parts = written();
    for (const order of [
      [0, 1, 2, 4, 5, 6],
      [0, 1, 2, 4, 3, 5, 6],
    ]) {
      const { found, error } = readAll(concatBytes(order.map((i) => parts[i]!)), 1_000);
      expect(error).toContain('does not match');
      expect(found).toEqual(pieces.slice(0, 3));
    }
  });
});
