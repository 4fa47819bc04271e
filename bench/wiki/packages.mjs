import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export const wikiFolder = fileURLToPath(new URL('../../examples/wiki/', import.meta.url));
export const driverFolder = fileURLToPath(new URL('../../.cache/pg/', import.meta.url));
const npm = (cwd, ...words) => execFileSync('npm', [...words, '--silent'], { cwd, stdio: 'inherit' });
const quietly = ['--ignore-scripts', '--no-audit', '--no-fund'];

export function buildWiki() {
  npm(wikiFolder, 'ci', ...quietly);
  npm(wikiFolder, 'run', 'build');
}

/** Installs the client for PostgreSQL once. */
export function installDriver() {
  if (existsSync(`${driverFolder}node_modules/pg`)) return;
  mkdirSync(driverFolder, { recursive: true });
  writeFileSync(`${driverFolder}package.json`, JSON.stringify({ private: true, dependencies: { pg: '8.23.1' } }));
  npm(driverFolder, 'install', ...quietly);
}
