import { existsSync, statSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { attempt } from '../../foundation/base/index.ts';
import { isOlder, version } from '../../management/httpApi/index.ts';
import { type CommittedProgram, ProgramFolder, packageEntry } from '../../peer/folder/index.ts';
import { Exit } from '../core/exit.ts';
import { type Launch, launchVariable } from './launch.ts';

/**
 * Runs the command line with the version that an upgrade has installed in a data folder. Returns false if this program
 * is to run it.
 */
export async function runCommitted(data: string | undefined, command: string | undefined): Promise<boolean> {
  // A unit must start the global installation, because the next upgrade removes any other.
  if (data === undefined || command === 'service' || process.env[launchVariable] !== undefined) return false;

  const folder = new ProgramFolder(data);
  const found = usableProgramIn(folder);
  if (typeof found === 'string' && (command === 'start' || command === 'join')) throw new Exit(2, found);
  if (typeof found !== 'object') return false;

  process.env[launchVariable] = JSON.stringify({ running: found.hash, globalVersion: version } satisfies Launch);
  await import(pathToFileURL(folder.pathOf(found.hash, packageEntry)).href);
  return true;
}

/** Returns the folder that a command line names, without parsing options that this version may not know. */
export function dataIn(words: readonly string[]): string | undefined {
  const own = words.includes('--') ? words.slice(0, words.indexOf('--')) : words;
  const at = own.findLastIndex((word) => word === '--data' || word.startsWith('--data='));
  if (at < 0) return process.env['SELFMAN_DATA'] || undefined;

  return own[at] === '--data' ? own[at + 1] : own[at]!.slice('--data='.length);
}

/** Returns a sentence if the folder has a version that cannot be used. */
function usableProgramIn(folder: ProgramFolder): CommittedProgram | string | undefined {
  if (!folder.hasCommitted) return undefined;

  // Otherwise the user of a peer could run code as root.
  if (statSync(folder.path).uid !== process.getuid?.())
    return `${folder.path} has the version of this peer, and belongs to another user. Start the peer as that user.`;

  const committed = attempt(() => folder.committed);
  if (committed?.hash === undefined || !existsSync(folder.pathOf(committed.hash, packageEntry)))
    return `${folder.path} is damaged. Remove it, and install the version of the other peers with npm.`;

  return isSuperseded(committed, version) ? undefined : committed;
}

/** Whether an operator has installed a version since the upgrade, and it is not older. */
export function isSuperseded(committed: CommittedProgram, globalVersion: string): boolean {
  return globalVersion !== committed.globalVersion && !isOlder(globalVersion, committed.version);
}
