/**
 * The peer's side of `selfman files`, which runs as a command of the application: `get PATH` writes a compressed `tar`
 * archive to standard output, and `put PATH running|stopped [owners]` reads one.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { archivedAttributes } from './archivedAttributes.ts';
import type { Attribute } from './attributes.ts';
import { exportFiles } from './exportFiles.ts';
import { FileTree } from './fileTree.ts';
import { importFiles } from './importFiles.ts';
import { lossesShownMax } from './limits.ts';
import { keepsOwners } from './owners.ts';
import { filesName } from './receiving/storedUpdate.ts';

const losses = new Set<string>();
const onLoss = (text: string): void => void losses.add(text);

/** ACLs pass as attributes, with numeric IDs. */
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

async function runTar(words: readonly string[], input?: Readable): Promise<void> {
  const tar = spawn('tar', words, { stdio: ['pipe', 'inherit', 'inherit'] });

  // Its exit code says why it has stopped reading.
  tar.stdin.on('error', () => undefined);
  input?.pipe(tar.stdin);

  // An interrupted import then fails, and removes its draft.
  process.once('SIGTERM', () => tar.kill());

  const problem = await once(tar, 'exit').then(
    ([code]) => (code === 0 ? undefined : `exit code ${code}`),
    ({ message }: Error) => message,
  );
  if (problem !== undefined) throw new Error(`tar has failed on the peer: ${problem}`);
}

/** The checksum of gzip reveals an archive that has broken off. */
async function unpackInput(folder: string, options: readonly string[]): Promise<readonly Attribute[]> {
  const attributes = archivedAttributes(process.stdin, onLoss);
  await runTar(['-xzpf', '-', '-C', folder, ...options], process.stdin);

  return attributes;
}

async function run([direction, path = '.', state, option]: readonly string[], folder: string): Promise<void> {
  if (direction === 'get') {
    const scratch = mkdtempSync(join(tmpdir(), 'files-'));
    exportFiles(folder, path, scratch, onLoss);
    return runTar([...attributeOptions(), '-czf', '-', '-C', join(scratch, filesName), '.']);
  }

  const hasOwners = option === 'owners' && keepsOwners;
  const ofOwners = hasOwners ? ['--same-owner', '--numeric-owner'] : ['-o'];

  await importFiles({
    unpack: (drafts) => unpackInput(drafts, ofOwners),
    target: new FileTree(folder),
    into: Buffer.from(path).toString('latin1'),
    mayReplaceDatabases: state === 'stopped',
    hasOwners,
    hasVolumes: keepsOwners,
    onLoss,
  });
}

try {
  await run(process.argv.slice(2), process.env['SELFMAN_FOLDER']!);
  showLosses();
} catch (error) {
  process.stderr.write(`Cannot copy the files: ${(error as Error).message}.\n`);
  process.exitCode = 1;
  process.stdin.destroy();
}
