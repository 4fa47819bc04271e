import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { nobleCryptography as noble } from '../client/index.ts';
import { announce, isAuthentic, isPieceOf, pieceBytes, piecesOf, readAnnouncement } from './index.ts';

const secretKey = new Uint8Array(32).fill(7);
const publicKey = noble.publicKeyOf(secretKey);
const segment = Uint8Array.from({ length: 2 * pieceBytes + 5 }, (_, i) => i % 251);
const entry = { rendition: 1, epoch: 2, sequence: 3, discontinuity: 1, startMs: 5e11, durationMs: 2_000 };
const announcement = announce(noble, secretKey, { ...entry, init: Uint8Array.of(1) }, segment);

test('an announcement is read as it was signed, and only with the key of its stream', () => {
  expect(readAnnouncement(announcement.signed)).toEqual(announcement);
  expect(isAuthentic(noble, publicKey, announcement)).toBe(true);
  expect(isAuthentic(noble, noble.publicKeyOf(new Uint8Array(32)), announcement)).toBe(false);
  expect(isAuthentic(noble, Uint8Array.of(1), announcement)).toBe(false);
});

test('a piece is valid only at its own index', () => {
  const pieces = piecesOf(segment);
  expect(pieces.map(({ length }) => length)).toEqual([pieceBytes, pieceBytes, 5]);
  expect([0, 1, 2, 3].map((index) => isPieceOf(noble, announcement, index, pieces[1]!))).toEqual([
    false,
    true,
    false,
    false,
  ]);
  expect(isPieceOf(noble, announcement, 3, new Uint8Array(0))).toBe(false);
});

test('no changed or truncated announcement is accepted', async () => {
  const { signed } = announcement;
  const property = fc.property(fc.nat(signed.length - 1), fc.integer({ min: 1, max: 255 }), (at, bits) => {
    const changed = readAnnouncement(signed.with(at, signed[at]! ^ bits));
    expect(changed !== undefined && isAuthentic(noble, publicKey, changed)).toBe(false);
    expect(readAnnouncement(signed.subarray(0, at))).toBeUndefined();
  });
  await fc.assert(property, { seed: 1, numRuns: 60 });
});
