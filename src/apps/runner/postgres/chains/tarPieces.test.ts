import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createSync } from 'tar';
import { expect, onTestFinished, test } from 'vitest';
import { basePieceBytes } from '../limits.ts';
import { joinTar, splitTar } from './tarPieces.ts';

const bytesOf = (seed: number, outputLength: number) =>
  createHash('shake128', { outputLength }).update(String(seed)).digest();

function archiveOf(members: readonly Buffer[]): { file: string; pieces: string } {
  const cwd = mkdtempSync(join(tmpdir(), 'selfman-pieces-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [i, bytes] of members.entries()) writeFileSync(join(cwd, String(i)), bytes);

  const file = join(cwd, 'base.tar');
  createSync({ file, cwd }, Object.keys(members));
  return { file, pieces: join(cwd, 'pieces') };
}

test('the pieces of a member stay the same when an earlier one grows', async () => {
  const table = bytesOf(1, basePieceBytes + 8_192);

  for (const before of [8_192, 16_384]) {
    const { file, pieces } = archiveOf([bytesOf(2, before), table]);
    await splitTar(file, pieces);

    expect(readdirSync(pieces)).toHaveLength(4);
    expect(readFileSync(join(pieces, '00000002')).equals(table.subarray(0, basePieceBytes))).toBe(true);
  }
});

test('any archive is joined as it was, also a damaged one', async () => {
  for (let seed = 0; seed < 20; seed++) {
    const [cut, digit, ...sizes] = bytesOf(seed, 6);
    const { file, pieces } = archiveOf(sizes.map((size) => bytesOf(seed, (size % 8) * 256)));

    const bytes = readFileSync(file).subarray(0, 200 + 40 * cut!);
    if (seed % 2 === 1) bytes[124 + (digit! % 11)] = 0x2d + (digit! % 12);
    writeFileSync(file, bytes);

    await splitTar(file, pieces);
    await joinTar(pieces, file);
    expect(readFileSync(file).equals(bytes), `seed ${seed}`).toBe(true);
  }
});
