import { cpSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { run } from '../e2e/processes.ts';
import { commandMsMax } from './terminal.ts';

export interface Tarball {
  readonly path: string;
  /** Settings with which npm installs the tarball without a network. */
  readonly npmrc: string;
}

/** Packs a built checkout into a new folder in `parent`, and returns the path of the tarball. */
export async function pack(checkout: string, parent: string): Promise<string> {
  const folder = mkdtempSync(join(parent, 'packed-'));

  // A copy without the script `prepare` is packed, because that could rebuild `dist` under other tests.
  const manifest = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
  delete manifest.scripts.prepare;
  writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
  for (const file of manifest.files) cpSync(join(checkout, file), join(folder, file), { recursive: true });

  const filename = await run('npm', ['pack', '--silent'], commandMsMax, folder);

  return join(folder, filename.trim());
}

/** Unpacks a tarball beside the packages of its checkout, which needs no registry. Returns the path of the program. */
export async function unpack(path: string, checkout: string, folder: string): Promise<string> {
  await run('tar', ['xzf', path, '-C', folder]);
  symlinkSync(join(checkout, 'node_modules'), join(folder, 'package/node_modules'));

  return join(folder, 'package/bin/selfman.js');
}

/** Fills the cache of npm with the dependencies of a tarball, by a trial installation. */
export async function fetchDependencies(path: string): Promise<Tarball> {
  const prefix = join(dirname(path), 'trial');
  await run('npm', ['install', '--global', '--prefer-offline', '--no-audit', '--prefix', prefix, path], commandMsMax);

  const settings = await run('npm', ['config', 'get', 'registry', 'cache']);

  return { path, npmrc: `${settings}offline=true\n` };
}
