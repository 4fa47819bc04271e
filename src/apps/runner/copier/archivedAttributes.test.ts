import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Random } from '../../../foundation/base/index.ts';
import { AttributeScanner } from './archivedAttributes.ts';
import { writeAttributes } from './attributes.ts';
import { FileTree } from './fileTree.ts';

/** Returns an archive of GNU tar with long names, holes and content that looks like records, and its attributes. */
function randomArchive(random: Random) {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-archived-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const bytes = (length) => String.fromCharCode(...Array.from({ length }, () => random.below(256)));

  const paths = Array.from({ length: 20 }, (_, i) => `${i} ${'n'.repeat(random.pick([1, 97, 200]))}`);
  for (const path of paths.slice(0, 3)) mkdirSync(join(folder, path));
  for (const path of paths.slice(3)) {
    writeFileSync(join(folder, path), '27 SCHILY.xattr.user.no=no\n'.repeat(random.below(60)));
    truncateSync(join(folder, path), random.pick([0, 512, 1_000, 100_000]));
  }

  const attributes = ['.', ...paths.filter(() => random.chance(0.6))].map((path) => ({
    path,
    name: random.pick(['user.a', 'user.a=b %3D']),
    value: bytes(random.pick([0, 5, 600])),
  }));
  writeAttributes(new FileTree(folder), attributes, expect.unreachable);

  return { attributes, archive: execFileSync('tar', ['--xattrs', '--sparse', '-cf', '-', '-C', folder, '.']) };
}

function scan(archive: Buffer, random: Random, onLoss = expect.unreachable) {
  const scanner = new AttributeScanner(onLoss);

  for (let at = 0; at < archive.length;) {
    const end = at + 1 + random.below(2_000);
    scanner.add(archive.subarray(at, end));
    at = end;
  }

  return scanner.attributes;
}

test.each([1, 2, 3])(
  'the attributes of an archive are found, and damage makes no scan hang or throw (seed %i)',
  (seed) => {
    const random = new Random(seed);
    const { archive, attributes } = randomArchive(random);

    expect(new Set(scan(archive, random))).toEqual(new Set(attributes));

    for (let round = 0; round < 50; round++) {
      for (let i = 0; i < 20; i++) archive[random.below(archive.length)] = random.pick([0, 0x30, 0x37, 0x2d, 0x78]);
      expect(() => scan(archive, random, () => {})).not.toThrow();
    }
  },
);
