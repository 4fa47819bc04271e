import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { create } from 'tar';

/** A package of Selfman, as `npm pack` makes it. */
export interface PackedProgram {
  readonly bytes: Uint8Array;
  readonly sha256: string;
}

/** Packs the installation that runs, which is a clone or an installed package. The same files give the same bytes. */
export async function packOwnProgram(): Promise<PackedProgram> {
  const root = fileURLToPath(new URL('../../..', import.meta.url));
  const { files } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { files: readonly string[] };
  const present = files.filter((file) => existsSync(join(root, file)));

  const options = { cwd: root, prefix: 'package', gzip: true, portable: true, noMtime: true, strict: true };
  const bytes = await new Response(create(options, ['package.json', ...present])).bytes();

  return { bytes, sha256: createHash('sha256').update(bytes).digest('hex') };
}
