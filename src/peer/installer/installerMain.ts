// Usage: installerMain.js FOLDER [fetch]. Unpacks the archive in the folder, or prints the reason and exits with code 1.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { extractSync } from 'tar';
import { packageArchive, packageEntry } from '../folder/index.ts';
import { copyDependencies, lostDependencies, manifestIn } from './dependencies.ts';
import { errorLineIn } from './errorLine.ts';
import { firstRunMsMax, npmMsMax } from './limits.ts';

const running = join(import.meta.dirname, '../../..');

function installIn(folder: string, mayFetch: boolean): void {
  extractSync({
    file: join(folder, packageArchive),
    cwd: folder,
    strict: true,
    preserveOwner: false,
    strip: 1,
    onEntry: (entry) => {
      entry.path = entry.path.replace(/^\.\//, '');
    },
  });

  checkNodeVersion(folder);

  const missing = copyDependencies(running, folder);
  if (missing.length > 0 && !mayFetch)
    throw new Error(`it needs ${missing.join(', ')}. With --fetch each peer gets that from its npm registry`);
  if (missing.length > 0) fetchDependencies(folder);

  checkFirstRun(folder);
}

function checkNodeVersion(folder: string): void {
  const needed = /^>= ?([\d.]+)$/.exec(manifestIn(folder).engines?.node ?? '')?.[1];
  const { node } = process.versions;

  if (needed !== undefined && node.localeCompare(needed, 'en', { numeric: true }) < 0)
    throw new Error(`it needs Node ${needed} or later, and this peer runs on ${node}`);
}

function fetchDependencies(folder: string): void {
  const file = join(folder, 'package.json');
  const original = readFileSync(file);

  // npm would treat the folder as a checkout, and try to build it.
  const { dependencies, optionalDependencies } = manifestIn(folder);
  writeFileSync(file, JSON.stringify({ dependencies, optionalDependencies }));

  // The user of a service may have no home folder for the cache.
  const words = ['install', '--no-audit', '--no-fund', '--no-update-notifier', '--cache', `${folder}.cache`];
  const { status, stderr, error } = spawnSync('npm', words, {
    cwd: folder,
    encoding: 'utf8',
    timeout: npmMsMax,
    killSignal: 'SIGKILL',
  });
  if (status !== 0) throw new Error(`npm failed: ${error?.message ?? stderr.replaceAll(/^npm error /gm, '')}`);

  const lost = lostDependencies(running, folder);
  if (lost.length > 0) throw new Error(`npm could not install ${lost.join(', ')}`);

  writeFileSync(file, original);
}

/** A version without the command could not take its part in the upgrade. */
function checkFirstRun(folder: string): void {
  const { status, stdout, stderr, error } = spawnSync(process.execPath, [join(folder, packageEntry), '--help'], {
    env: { ...process.env, SELFMAN_DATA: undefined },
    encoding: 'utf8',
    timeout: firstRunMsMax,
    killSignal: 'SIGKILL',
  });

  if (status !== 0)
    throw new Error(`it does not start: ${errorLineIn(stderr ?? '') ?? error?.message ?? `exit code ${status}`}`);
  if (!/^ +upgrade /m.test(stdout))
    throw new Error('that version has no selfman upgrade, so it must be installed by hand');
}

process.umask(0o022);

try {
  installIn(process.argv[2]!, process.argv[3] === 'fetch');
} catch (error) {
  process.stdout.write((error as Error).message);
  process.exitCode = 1;
}
