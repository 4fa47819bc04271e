import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { create } from 'tar';
import { releaseBytesMax } from '../../apps/hosting/index.ts';
import { Exit } from '../core/exit.ts';
import { counted, size } from '../core/format.ts';
import { largestShownMax } from '../core/limits.ts';
import type { DeployedApp } from './appFolder.ts';
import { archivesOf } from './imageArchives.ts';

/** Archives of images are sent apart from the release. */
export function packedRelease({ folder, file, files }: DeployedApp): Promise<Buffer> {
  const archives = archivesOf(file);
  return packed(
    folder,
    files.filter((path) => !archives.includes(path)),
  );
}

export function releaseLine({ name, source, files }: DeployedApp, { length }: Buffer): string {
  return `${name}: ${source}, ${counted(files.length, 'file')}, ${size(length)}`;
}

/** The files as a packed archive: the same files give the same bytes. Throws if they are too large for a release. */
export async function packed(folder: string, files: readonly string[]): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  const options = { cwd: folder, gzip: true, portable: true, noDirRecurse: true, mtime: new Date(0), onwarn };

  // To tar a name that begins with @ is another archive, and `c:` or a backslash is a root that it removes.
  const paths = files.toSorted().map((file) => file.replace(/^(?=[@\\]|[a-z]:)/i, './'));

  // It takes a backslash for a separator, and does not unpack what seems to lead upwards.
  const upwards = files.find((file) => file.split(/[/\\]/).includes('..'));
  if (upwards !== undefined) throw new Exit(2, `Nothing was deployed, because ${upwards} cannot be packed. Rename it.`);

  for await (const chunk of create(options, paths)) {
    bytes += chunk.length;
    // Bytes beyond the limit are only counted: the archive may not fit in memory.
    if (bytes <= releaseBytesMax) chunks.push(chunk);
  }

  if (bytes > releaseBytesMax) throw new Exit(2, tooLarge(folder, files, bytes));
  return Buffer.concat(chunks);
}

/** `tar` would go on without a file that has vanished. */
function onwarn(code: string, message: string): void {
  if (code === 'TAR_ENTRY_ERROR')
    throw new Exit(1, `Nothing was deployed, because a file cannot be packed: ${message}`);
}

function megabytes(bytes: number): string {
  return `${(bytes / 1_048_576).toFixed(1)} MB`;
}

function tooLarge(folder: string, files: readonly string[], bytes: number): string {
  const sized = files.map((file) => ({ file, size: lstatSync(join(folder, file)).size }));
  const largest = sized.sort((a, b) => b.size - a.size).slice(0, largestShownMax);
  return [
    `The packed files have ${megabytes(bytes)} of at most ${releaseBytesMax / 1_048_576} MB. The largest are:`,
    ...largest.map(({ file, size }) => `${megabytes(size).padStart(12)}  ${file}`),
    'Nothing was deployed. Move what the application does not need out of the folder.',
  ].join('\n');
}
