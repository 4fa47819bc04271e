import { chmodSync, copyFileSync, lstatSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';
import { attempt } from '../../base/index.ts';
import { manifestAt, textAt } from '../build/projectFiles.ts';
import { privateFileMode } from '../isolation/permissions.ts';

const name = 'selfman';
const compiled = fileURLToPath(new URL('../../../dist/client/package', import.meta.url));
const dependencyFields = ['dependencies', 'devDependencies', 'optionalDependencies', 'peerDependencies'] as const;

/**
 * Installs the client as the package `selfman` in the folder for applications. Node and TypeScript find it there from
 * every release and build, unless the application brings its own. Returns the folder that a jail must show.
 */
export function installClientPackage(apps: string): string {
  const packages = join(apps, 'node_modules');
  const target = join(packages, name);
  const files = readdirSync(compiled).filter((file) => /\.js(on)?$/.test(file));
  // The comparison also finds code that a power loss has emptied.
  const isCurrent = files.every((file) => textAt(join(target, file)) === textAt(join(compiled, file)));

  // On a full disk applications that do not import it must still run. The next start tries again.
  if (!isCurrent)
    attempt(() => {
      rmSync(packages, { recursive: true, force: true });
      makePublic(packages);
      copyPublic(compiled, `${target}.new`);
      renameSync(`${target}.new`, target);
    });

  return packages;
}

function copyPublic(source: string, target: string): void {
  makePublic(target);
  for (const entry of readdirSync(source, { withFileTypes: true })) {
    const from = join(source, entry.name);
    const to = join(target, entry.name);
    if (entry.isDirectory()) {
      copyPublic(from, to);
      continue;
    }

    copyFileSync(from, to);
    chmodSync(to, 0o644);
  }
}

function makePublic(folder: string): void {
  mkdirSync(folder);
  chmodSync(folder, 0o755);
}

/**
 * Removes `selfman` from the `package.json` of an unpacked release, if npm would look for it in a registry, where it is
 * not published, or in a folder of the developer's machine. Other package managers only make a link that leads nowhere.
 */
export function dropClientDependency(folder: string): void {
  const path = join(folder, 'package.json');
  const isFile = (file: string) => lstatSync(join(folder, file), { throwIfNoEntry: false })?.isFile();
  if (!isFile('package.json') || isFile('pnpm-lock.yaml') || isFile('.yarnrc.yml')) return;

  const manifest = manifestAt(path) as Record<string, Record<string, unknown> | undefined>;
  const lock = isFile('package-lock.json') ? manifestAt(join(folder, 'package-lock.json')) : {};
  const locked = (lock as { packages?: Record<string, { integrity?: string }> }).packages?.[`node_modules/${name}`];
  const fields = dependencyFields.filter((field) => isOutOfReach(manifest[field]?.[name], locked?.integrity));
  if (fields.length === 0) return;

  for (const field of fields) delete manifest[field]?.[name];
  // A new file, because the old one may be a hard link.
  rmSync(path);
  writeFileSync(path, `${JSON.stringify(manifest, undefined, 2)}\n`, { mode: privateFileMode });
}

/** A version with a checksum in the lock file came from a registry that has it. */
function isOutOfReach(version: unknown, integrity: string | undefined): boolean {
  if (typeof version !== 'string') return false;
  const path = /^(?:file:|(?=\.\.?\/|\/))(.*)$/.exec(version)?.[1];
  if (path !== undefined) return isAbsolute(path) || /^(\.\.|~)(\/|$)/.test(normalize(path));
  return !/[:/]/.test(version) && integrity === undefined;
}
