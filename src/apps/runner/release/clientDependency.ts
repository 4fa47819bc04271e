import { lstatSync, rmSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, normalize } from 'node:path';
import { manifestAt } from '../build/index.ts';
import { clientPackageName, privateFileMode } from '../machine/index.ts';

const dependencyFields = ['dependencies', 'devDependencies', 'optionalDependencies', 'peerDependencies'] as const;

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
  const locked = (lock as { packages?: Record<string, { integrity?: string }> }).packages?.[
    `node_modules/${clientPackageName}`
  ];
  const fields = dependencyFields.filter((field) =>
    isOutOfReach(manifest[field]?.[clientPackageName], locked?.integrity),
  );
  if (fields.length === 0) return;

  for (const field of fields) delete manifest[field]?.[clientPackageName];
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
