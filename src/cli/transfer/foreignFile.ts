import { Exit } from '../core/exit.ts';
import { headBytes } from '../core/limits.ts';
import type { FileSource } from './fileSource.ts';

type Command = 'import' | 'restore';

/** A file in a format that the command cannot read: which format it is, and what to do. */
interface Foreign {
  readonly is: string;
  readonly advice: string;
}

const compressions = [
  { name: 'gzip', begins: '\x1f\x8b', filter: 'gunzip' },
  { name: 'zstd', begins: '\x28\xb5\x2f\xfd', filter: 'zstd -d' },
  { name: 'xz', begins: '\xfd7zXZ\0', filter: 'unxz' },
  { name: 'bzip2', begins: 'BZh', filter: 'bunzip2' },
] as const;

/** Throws an `Exit` if the first bytes of the file show another format. The message names the command that works. */
export async function refuseForeign(source: FileSource, command: Command): Promise<void> {
  const head = (await source.head()).toString('latin1', 0, headBytes);
  const foreign =
    compressed(source, head, command) ??
    recoveryFile(source, head) ??
    (command === 'import' ? notForImport : notForRestore)(source, head);
  if (foreign !== undefined)
    throw new Exit(1, `${source.name} is ${foreign.is}. Nothing was written. ${foreign.advice}`);
}

function compressed(source: FileSource, head: string, command: Command): Foreign | undefined {
  const found = compressions.find(({ begins }) => head.startsWith(begins));
  if (found === undefined) return undefined;
  return { is: `compressed with ${found.name}`, advice: `Run: ${source.through(found.filter, command)}` };
}

function recoveryFile(source: FileSource, head: string): Foreign | undefined {
  if (!/^\s*\{\s*"format": *"selfman recovery /.test(head)) return undefined;

  return { is: 'a recovery file', advice: `To restore a whole system, run: ${source.to('backups restore')}` };
}

function notForRestore(source: FileSource, head: string): Foreign | undefined {
  const is = /^\s*\{"key/.test(head) ? 'an export' : /^\s*[[{]/.test(head) ? 'JSON' : undefined;
  return is && { is: `${is}, not a backup`, advice: `Run: ${source.to('import')}` };
}

function notForImport(source: FileSource, head: string): Foreign | undefined {
  if (head.startsWith('selfman backup ')) return { is: 'a backup', advice: `Run: ${source.to('restore')}` };
  if (head.startsWith('REDIS'))
    return {
      is: 'a snapshot of Redis',
      advice: 'Start a redis-server with it, and run: selfman import redis://127.0.0.1:6379',
    };
  return head.startsWith('PK\x03\x04')
    ? { is: 'a ZIP archive or a spreadsheet', advice: 'Unpack it, or save it as CSV.' }
    : undefined;
}
