import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../e2e/processes.ts';

const buildMsMax = 1_800_000;

/** Returns the path of a tar archive of a minimal Debian with these packages, which is built once. */
export function debianWith(cache: string, names: readonly string[]): Promise<string> {
  const options = [
    ...['--variant=essential', '--format=tar', `--include=${names.join()}`, '--dpkgopt=force-unsafe-io'],
    ...['doc', 'man', 'locale'].map((folder) => `--dpkgopt=path-exclude=/usr/share/${folder}/*.[gm][zo]`),
    ...aptOptions(),
  ];

  return cached(cache, 'debian', names, (_scratch, result) =>
    run('mmdebstrap', [...options, 'bookworm', result, ...aptSources()], buildMsMax),
  );
}

/** Returns the files that name this machine's mirrors of Debian. */
export function aptSources(): readonly string[] {
  return ['/etc/apt/sources.list', '/etc/apt/sources.list.d/debian.sources'].filter(existsSync);
}

/** Returns the options that give `mmdebstrap` the local settings of apt. */
export function aptOptions(): readonly string[] {
  const settings = readdirSync('/etc/apt/apt.conf.d').filter((name) => name.startsWith('99'));

  return settings.map((name) => `--aptopt=/etc/apt/apt.conf.d/${name}`);
}

/** The result is renamed when it is complete, so that tests can ask for it at the same time. */
export async function cached(
  cache: string,
  name: string,
  inputs: readonly string[],
  make: (scratch: string, result: string) => Promise<unknown>,
): Promise<string> {
  const path = join(cache, `${name}-${createHash('sha256').update(inputs.join()).digest('hex').slice(0, 12)}`);
  if (existsSync(path)) return path;

  mkdirSync(cache, { recursive: true });
  const scratch = mkdtempSync(join(cache, 'unfinished-'));
  try {
    await make(scratch, join(scratch, 'result'));
    if (!existsSync(path)) renameSync(join(scratch, 'result'), path);
    return path;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
