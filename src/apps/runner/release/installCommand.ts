import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { installScript, npmInstall } from '../build/index.ts';

/** Returns the command that installs the packages of a release on a peer; empty if there is nothing to do. */
export function installCommand(folder: string): string {
  const has = (name: string): boolean => existsSync(join(folder, name));
  if (has('node_modules') || !has('package.json')) return '';
  if (has(installScript)) return `sh ${installScript}`;
  if (has('package-lock.json') || !has('pnpm-lock.yaml')) return npmInstall(folder, 'omit');

  // Only version 0.3 stored releases for pnpm without a script.
  const install = 'pnpm install --frozen-lockfile --store-dir="$npm_config_cache/pnpm" --prod';
  return `npx --yes --package=pnpm@10 --call='${install}'`;
}
