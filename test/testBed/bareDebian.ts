import { mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { run } from '../e2e/processes.ts';
import { aptSources, cached, debianWith } from './debianArchive.ts';

/** All checkouts share the images, because they take minutes to build. */
export const sharedCache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'selfman/guest');

/** A new server: Debian with systemd and sshd. */
export const barePackages = ['apt', 'systemd', 'systemd-sysv', 'kmod', 'procps', 'iproute2', 'openssh-server'];

const downloadMsMax = 1_800_000;

/** Returns the path of a tar archive with the root folder of a new server. */
export function bareDebian(): Promise<string> {
  return debianWith(sharedCache, barePackages);
}

/** Downloads once what a new server needs to install these packages. Returns a folder that is a flat repository. */
export async function debianRepository(names: readonly string[]): Promise<string> {
  const server = await bareDebian();

  return cached(sharedCache, 'repository', [server, ...names], async (scratch, result) => {
    for (const folder of [join(scratch, 'lists'), result]) mkdirSync(join(folder, 'partial'), { recursive: true });
    await run('tar', ['xf', server, '-C', scratch, './var/lib/dpkg/status'], downloadMsMax);

    const settings = {
      'Dir::Etc::SourceList': aptSources()[0],
      'Dir::Etc::SourceParts': '/dev/null',
      'Dir::State::Lists': join(scratch, 'lists'),
      'Dir::State::Status': join(scratch, 'var/lib/dpkg/status'),
      'Dir::Cache': scratch,
      'Dir::Cache::Archives': result,
      'Debug::NoLocking': true,
    };
    const options = Object.entries(settings).map(([name, value]) => `-o${name}=${value}`);
    const apt = (...words: string[]) => run('apt-get', [...options, ...words], downloadMsMax);

    await apt('update');
    await apt('install', '--yes', '--download-only', '--no-install-recommends', ...names);
    await run('sh', ['-c', 'dpkg-scanpackages . > Packages'], downloadMsMax, result);
  });
}
