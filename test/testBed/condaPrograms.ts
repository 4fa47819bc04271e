import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../e2e/processes.ts';
import { root } from './checkout.ts';

/** Installs a package of conda-forge once, and returns its folder of programs. It needs micromamba. */
export async function condaPrograms(name: string): Promise<string> {
  const prefix = join(root, '.cache/conda', name);
  const mark = join(prefix, 'installed');
  if (!existsSync(mark)) {
    await run(
      'micromamba',
      ['create', '--quiet', '--yes', '--prefix', prefix, '--channel', 'conda-forge', name],
      600_000,
    );
    writeFileSync(mark, '');
  }

  return join(prefix, 'bin');
}
