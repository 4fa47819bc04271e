import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../e2e/processes.ts';
import { root } from '../testBed/checkout.ts';
import { condaPrograms } from '../testBed/condaPrograms.ts';
import { aptOptions, cached } from '../testBed/debianArchive.ts';

const installMsMax = 600_000;

/** Each returns the path of a `buildah` that users have. */
export const buildahOf = {
  'Debian 12': async () => '/usr/bin/buildah',
  'Debian 13': ofDebian13,
  'conda-forge': async () => join(await condaPrograms('buildah=1.43'), 'buildah'),
  'conda-forge, 1.24': async () => join(await condaPrograms('buildah=1.24'), 'buildah'),
} as const;

/** It needs a newer C library, so it is linked to the libraries of its own distribution. */
async function ofDebian13(): Promise<string> {
  const folder = await cached(join(root, '.cache/images'), 'buildah', ['trixie'], async (_scratch, result) => {
    const options = ['--variant=extract', '--include=buildah,base-files', ...aptOptions()];
    const source =
      'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian trixie main';

    await run('mmdebstrap', [...options, 'trixie', result, source], installMsMax);
  });

  const program = join(folder, 'usr/bin/buildah');
  const libraries = realpathSync(join(folder, 'usr/lib/x86_64-linux-gnu'));
  const links = [
    '--set-interpreter',
    join(libraries, 'ld-linux-x86-64.so.2'),
    '--force-rpath',
    '--set-rpath',
    libraries,
  ];

  await run('patchelf', [...links, program]);
  return program;
}
