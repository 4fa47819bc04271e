import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { attempt } from '../../foundation/base/index.ts';
import { version } from '../../management/httpApi/index.ts';
import type { Restart } from './launch.ts';
import type { LauncherSettings } from './launcher.ts';

export interface LauncherStart {
  readonly settings: LauncherSettings;
  readonly restart: Restart;
}

const program = fileURLToPath(new URL('./launcherMain.js', import.meta.url));
const manifest = new URL('../../../package.json', import.meta.url);

/**
 * Replaces this process by a launcher without the memory of a peer. Returns only if it cannot: with a channel to a
 * parent, which would close, and if npm has replaced the files of this version.
 */
export function becomeLeanLauncher(start: LauncherStart): void {
  const isInstalled = attempt(() => JSON.parse(readFileSync(manifest, 'utf8')).version) === version;
  if (process.connected || !isInstalled || ![program, process.execPath].every(existsSync)) return;

  process.execve?.(
    process.execPath,
    [process.execPath, ...process.execArgv, program, JSON.stringify(start)],
    process.env,
  );
}
