import { cpSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { manifestsFolder } from './layout.ts';
import { findInProject, manifestAt } from './projectFiles.ts';

/** The scripts that package managers run for the project itself when they install its packages. */
const lifecycle = ['preinstall', 'install', 'postinstall', 'prepublish', 'preprepare', 'prepare', 'postprepare'];

/**
 * Removes the install scripts from the project and its workspaces, and saves the original files. No package manager has
 * an option that skips these but runs those of dependencies. Returns whether there were any.
 */
export function suspendOwnScripts(): boolean {
  const paths = findInProject('package.json').filter((path) =>
    lifecycle.some((name) => manifestAt(path).scripts?.[name]),
  );
  for (const path of paths) replaceScripts(path, {});
  return paths.length > 0;
}

/** Replaces the install scripts of a `package.json`, and saves the original file. */
export function replaceScripts(path: string, added: Readonly<Record<string, string>>): void {
  const manifest = manifestAt(path);
  const kept = Object.entries(manifest.scripts ?? {}).filter(([name]) => !lifecycle.includes(name));
  cpSync(path, join(manifestsFolder, path), { force: false });
  writeFileSync(path, JSON.stringify({ ...manifest, scripts: { ...Object.fromEntries(kept), ...added } }, null, 2));
}

export function restoreOwnScripts(): void {
  if (!existsSync(manifestsFolder)) return;
  for (const path of findInProject('package.json', manifestsFolder))
    cpSync(path, path.slice(manifestsFolder.length + 1));
  rmSync(manifestsFolder, { recursive: true });
}
