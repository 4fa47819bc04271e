/**
 * The peer's side of `selfman files`, which runs as a command of the application: `get PATH` writes a compressed `tar`
 * archive to standard output, and `put PATH running|stopped [owners]` reads one.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exportFiles } from './exportFiles.ts';
import { FileTree } from './fileTree.ts';
import { importFiles } from './importFiles.ts';
import { lossesShownMax } from './limits.ts';
import { keepsOwners } from './owners.ts';
import { filesName } from './receiving/storedUpdate.ts';

const losses = new Set<string>();
const onLoss = (text: string): void => void losses.add(text);

/** ACLs pass as attributes, with numeric IDs. `--acls` would erase those of an archive that was made without it. */
function attributeOptions(): readonly string[] {
  const isGnu = String(spawnSync('tar', ['--version']).stdout).includes('GNU tar');
  if (!isGnu) onLoss('extended attributes and ACLs may be missing: the peer needs GNU tar');

  return isGnu ? ['--xattrs', '--xattrs-include=*', '--xattrs-exclude=security.selinux'] : [];
}

function showLosses(): void {
  for (const text of [...losses].slice(0, lossesShownMax)) process.stderr.write(`Warning: ${text}.\n`);
  if (losses.size > lossesShownMax)
    process.stderr.write(`There are ${losses.size - lossesShownMax} more such warnings.\n`);
}

function tar(...words: string[]): void {
  const { status, error } = spawnSync('tar', [...attributeOptions(), ...words], { stdio: 'inherit' });
  if (status !== 0) throw new Error(`tar has failed on the peer: ${error?.message ?? `exit code ${status}`}`);
}

function run([direction, path = '.', state, option]: readonly string[], folder: string): void {
  if (direction === 'get') {
    const scratch = mkdtempSync(join(tmpdir(), 'files-'));
    exportFiles(folder, path, scratch, onLoss);
    return tar('-czf', '-', '-C', join(scratch, filesName), '.');
  }

  const hasOwners = option === 'owners' && keepsOwners;
  const ofOwners = hasOwners ? ['--same-owner', '--numeric-owner'] : ['-o'];

  importFiles({
    // The checksum of gzip reveals an archive that has broken off.
    unpack: (drafts) => tar('-xzpf', '-', '-C', drafts, ...ofOwners),
    target: new FileTree(folder),
    into: Buffer.from(path).toString('latin1'),
    mayReplaceDatabases: state === 'stopped',
    hasOwners,
    hasVolumes: keepsOwners,
    onLoss,
  });
}

try {
  run(process.argv.slice(2), process.env['SELFMAN_FOLDER']!);
  showLosses();
} catch (error) {
  process.stderr.write(`Cannot copy the files: ${(error as Error).message}.\n`);
  process.exitCode = 1;
}
