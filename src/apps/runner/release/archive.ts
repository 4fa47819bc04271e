import type { ReadEntry } from 'tar';
import { makePrivate, privateDirectoryMode, privateFileMode } from '../machine/index.ts';
import { addLink } from './archiveLinks.ts';
import { dropClientDependency } from './clientDependency.ts';

/** Not part of a release: packages are installed on each peer, and caches belong to one machine. */
const leftOut = /^(\.\/)?(node_modules|\.next\/cache|\.git)(\/|$)/;

function isExecutable(mode = 0): boolean {
  return (mode & 0o111) !== 0;
}

/** `tar` only warns about a file that it cannot write, as on a full disk, and goes on without it. */
function throwFileError(_code: string, _message: string, cause: object): void {
  if ('syscall' in cause) throw cause;
}

/** Unpacks a release, given as its path or its bytes. Its owners and special mode bits are dropped. */
export async function unpack(archive: string | Uint8Array, folder: string): Promise<void> {
  // Loaded on demand: most peers never need it.
  const { extract } = await import('tar');
  makePrivate(folder);

  // `tar` would change or drop the links that lead out of the folder, such as the one to a program of the system.
  const links = new Map<string, string>();
  const filter = (path: string, entry: ReadEntry): boolean => {
    entry.mode = entry.type === 'Directory' || isExecutable(entry.mode) ? privateDirectoryMode : privateFileMode;
    if (entry.type === 'SymbolicLink') links.set(path, entry.linkpath!);
    return entry.type !== 'SymbolicLink';
  };

  const source = typeof archive === 'string' ? { file: archive } : { input: archive };
  const options = { cwd: folder, preserveOwner: false, dmode: privateDirectoryMode, filter, onwarn: throwFileError };
  await extract({ ...source, ...options });

  for (const [path, target] of links) addLink(folder, path, target);
  dropClientDependency(folder);
}

/** Packs a built release. Stops after more than `bytesMax`: the rest may be larger than the memory. */
export async function pack(folder: string, bytesMax: number): Promise<Uint8Array> {
  const { create } = await import('tar');
  const archive = create(
    {
      cwd: folder,
      gzip: true,
      portable: true,
      filter: (path) => !leftOut.test(path),
      onwarn: (code, message) => {
        if (code === 'TAR_ENTRY_ERROR') throw new Error(message);
      },
      // Peers of version 0.3 keep the modes, and run the program as another user.
      onWriteEntry: (entry) => {
        entry.mode = entry.mode! | (isExecutable(entry.mode) ? 0o755 : 0o644);
      },
    },
    ['.'],
  );

  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of archive) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > bytesMax) break;
  }

  return Buffer.concat(chunks);
}
