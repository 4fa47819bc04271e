import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { deviceBytes } from '../../src/apps/runner/blocks/index.ts';
import { MountPlaces } from '../../src/apps/runner/volumes/mounts/mountPlaces.ts';

/** `folder`: that of a peer. `name`: `APP.SERVICE`. */
function copyNameOf(folder: string, name: string): string {
  return readdirSync(join(folder, 'stores')).find((one) => one.startsWith(`${name}.`))!;
}

export function imageIn(folder: string, name = 'shop.web'): string {
  return join(folder, 'stores', copyNameOf(folder, name), 'blocks/image');
}

export function mountsOf(folder: string): string {
  return new MountPlaces(join(folder, 'stores')).folder;
}

/** Returns the root of a volume's file system, in the mount namespace of its primary. */
export function mountIn(folder: string, name = 'shop.web'): string {
  return join(mountsOf(folder), copyNameOf(folder, name));
}

export function megabytesOf(path: string): number {
  return statSync(path).blocks / 2_048;
}

/** Replays the journal in a copy of an image that no process writes, and checks all of its file system. */
export function expectCleanFileSystem(image: string): void {
  const copy = `${image}.checked`;
  execFileSync('cp', ['--sparse=always', image, copy]);
  execFileSync('truncate', [`--size=${deviceBytes}`, copy]);

  const replay = spawnSync('e2fsck', ['-p', copy], { encoding: 'utf8' });
  const check = spawnSync('e2fsck', ['-fn', copy], { encoding: 'utf8' });
  rmSync(copy);

  expect([replay.status, check.status], replay.stdout + check.stdout).toEqual([0, 0]);
}
