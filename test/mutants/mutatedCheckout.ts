import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transformSync } from 'rolldown/utils';
import { onTestFinished } from 'vitest';
import { root } from '../fixtures/checkout.ts';
import { type Mutation, mutate } from './workshop.ts';

/** Returns a copy of the built package with one mutation. It is removed after the current test. */
export function mutatedCheckout(mutation: Mutation): string {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-mutant-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  const { files } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  for (const file of ['package.json', 'scripts', 'src', ...files])
    cpSync(join(root, file), join(folder, file), { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));

  const source = mutate(mutation, readFileSync(join(root, 'src', mutation.file), 'utf8'));
  const { code } = transformSync(mutation.file, source, {
    tsconfig: false,
    typescript: { rewriteImportExtensions: true },
  });
  writeFileSync(join(folder, 'dist', mutation.file.replace(/\.ts$/, '.js')), code);

  // Peers run a bundle of these modules.
  execFileSync(process.execPath, ['scripts/bundle.mjs'], { cwd: folder });

  return folder;
}
