import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, lstatSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { syncPath } from '../fileTree.ts';
import { type FileOwner, setOwner } from '../owners.ts';
import { followRelease, placeDeployed } from './deployedFiles.ts';

/**
 * `begin`: an empty volume gets the files of the image. `follow`: a volume gets the changes of a deployed folder.
 * `copy`: an instance gets its own copy of deployed files. `folder` and `file`: a path that a mount needs is made if it is
 * missing. `owner` is for the files that come from no image.
 */
export type Filling = { readonly target: string; readonly owner: FileOwner } & (
  | { readonly kind: 'begin'; readonly source: string | undefined }
  | { readonly kind: 'follow' | 'copy'; readonly source: string }
  | { readonly kind: 'folder' | 'file'; readonly source?: undefined }
);

export function fill({ kind, source, target, owner }: Filling): void {
  if (kind === 'folder') return makeFolder(target, owner);
  if (kind === 'file') return makeFile(target, owner);
  if (kind === 'copy') {
    rmSync(target, { recursive: true, force: true });
    return copyDeployed(source, target, owner);
  }

  if (!existsSync(target)) makeVolume(target, owner);
  if (!lstatSync(target).isDirectory()) throw new Error(`the volume ${basename(target)} is no folder`);

  if (kind === 'follow')
    followRelease({
      source,
      target,
      owner,
      record: besideVolume(target, 'deployed'),
      withdrawn: besideVolume(target, 'withdrawn'),
    });
  else if (source !== undefined && lstatSync(source).isDirectory()) beginWith(source, target);
}

/** No volume has a name that begins with a dot. */
function besideVolume(volume: string, purpose: string): string {
  return join(dirname(volume), `.${purpose}-${basename(volume)}`);
}

function makeFolder(path: string, owner: FileOwner): void {
  if (existsSync(path)) return;

  makeFolder(dirname(path), owner);
  mkdirSync(path);
  setOwner(path, owner);
  chmodSync(path, 0o755);
}

function makeFile(path: string, owner: FileOwner): void {
  if (existsSync(path)) return;

  makeFolder(dirname(path), owner);
  writeFileSync(path, '', { flag: 'wx' });
  setOwner(path, owner);
  chmodSync(path, 0o644);
}

function makeVolume(target: string, owner: FileOwner): void {
  const draft = besideVolume(target, 'new');
  mkdirSync(draft, { recursive: true });
  setOwner(draft, owner);
  chmodSync(draft, 0o755);
  renameSync(draft, target);
}

/** Another container may have mounted the folder, so it is filled in place. The mark makes a later start finish that. */
function beginWith(source: string, target: string): void {
  const mark = besideVolume(target, 'filling');
  if (readdirSync(target).length > 0 && !existsSync(mark)) return;

  writeFileSync(mark, '', { flush: true });
  syncPath(dirname(mark));
  execFileSync('cp', ['-a', '--remove-destination', `${source}/.`, target]);
  if (readdirSync(target).length > 0) execFileSync('sync', ['-f', target]);
  rmSync(mark);
  // A mark that returns after a power loss would have the files of the image replace those of the application.
  syncPath(dirname(mark));
}

function copyDeployed(source: string, target: string, owner: FileOwner): void {
  placeDeployed(source, target, owner);
  if (!lstatSync(source).isDirectory()) return;

  for (const name of readdirSync(source)) copyDeployed(join(source, name), join(target, name), owner);
}
