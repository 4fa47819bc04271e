import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export const rivalVersion = '2.3.1';
export const rivalModules = new URL('../../.cache/p2p-media-loader/node_modules/', import.meta.url);

/** Installs p2p-media-loader and its tracker once. Older versions of node-datachannel download a binary from GitHub. */
export function installRival() {
  if (existsSync(new URL('bittorrent-tracker', rivalModules))) return;
  const cwd = fileURLToPath(new URL('..', rivalModules));
  const dependencies = { 'p2p-media-loader-core': rivalVersion, 'bittorrent-tracker': '11.2.3' };
  mkdirSync(cwd, { recursive: true });
  const manifest = { private: true, dependencies, overrides: { 'node-datachannel': '0.33.4' } };
  writeFileSync(`${cwd}/package.json`, JSON.stringify(manifest));
  execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd, stdio: 'inherit' });
}
