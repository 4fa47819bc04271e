/** Lists, packs and changes the upper folder of an overlay. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Readable, type Writable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { errorTailBytesMax } from '../../../machine/index.ts';
import { filesOf, pathOf } from '../tools.ts';

/** The entries of a layer by their paths, which have one character for each byte. */
export type Listing = ReadonlyMap<string, Entry>;

export interface Entry {
  /** As `find` names it: `d` is a folder, and `f` a file. */
  readonly type: string;
  readonly bytes: number;
  /** Without the holes of a sparse file. */
  readonly diskBytes: number;
  /** It changes with each write, and with each change of an attribute. */
  readonly stamp: string;
}

const systemFolders = ['/usr', '/bin', '/lib', '/lib64'];
/** The other attributes of an overlay refer to the inodes of one machine. */
const tarOptions =
  "--numeric-owner --xattrs --xattrs-include='*' --xattrs-exclude='trusted.overlay.[iu]*' --xattrs-exclude=trusted.overlay.origin";

/** Returns the text of a listing. `isChanging`: its container runs, so `find` may miss entries. */
export async function listLayer(folder: string, isChanging = false): Promise<Buffer> {
  const find = String.raw`find . -mindepth 1 ! -type s -printf '%y %s %k %i/%C@ %p\0'`;
  const { output, ended } = runAt(folder, isChanging ? `${find} || true` : find);
  const [listing] = await Promise.all([buffer(output), ended]);

  return listing;
}

export function parseListing(bytes: Buffer): Listing {
  const rows = bytes.toString('latin1').matchAll(/(\w) (\d+) (\d+) (\S+) (\.\/[^\0]+)\0/g);

  return new Map(
    Array.from(rows, ([, type, size, kib, stamp, path]) => [
      path!,
      { type: type!, bytes: Number(size), diskBytes: 1_024 * Number(kib), stamp: stamp! },
    ]),
  );
}

export function textOfPaths(paths: readonly string[]): Buffer {
  return Buffer.from(paths.map((path) => `${path}\0`).join(''), 'latin1');
}

/** Writes an archive of these paths. After the sync, a write to a mapped file changes the stamp again. */
export async function packFiles(folder: string, paths: Buffer, target: Writable): Promise<void> {
  const options = '--sparse --no-recursion --ignore-failed-read --null --no-unquote --files-from -';
  const { output, ended } = runAt(folder, `sync -f . && "$0" --create ${tarOptions} ${options} || [ $? = 1 ]`, [paths]);

  target.once('close', () => output.destroy());
  output.pipe(target, { end: false });
  await ended;
}

export function unpackFiles(folder: string, archive: AsyncIterable<Buffer>): Promise<void> {
  return runAt(folder, `"$0" --extract --same-permissions --ignore-zeros ${tarOptions}`, archive).ended;
}

export function removeFiles(folder: string, paths: readonly string[]): Promise<void> {
  return runAt(folder, 'xargs --null --no-run-if-empty rm -rf --', [textOfPaths(paths)]).ended;
}

/**
 * Runs a script in a folder, with the path of `tar` in `$0`. The marks of an overlay need the root of the machine. So a
 * jail shows nothing else that a link of the container could lead to.
 */
function runAt(folder: string, script: string, input: Iterable<Buffer> | AsyncIterable<Buffer> = []) {
  const [tar, libraries] = filesOf('tar');
  const visible = [...systemFolders, tar, libraries].flatMap((path) => ['--ro-bind-try', path, path]);
  const apart = ['--unshare-net', '--unshare-pid', '--unshare-ipc', '--die-with-parent', '--cap-add', 'ALL'];
  const words = [...apart, ...visible, '--bind', folder, '/layer', '--proc', '/proc', '--remount-ro', '/proc'];
  const child = spawn(pathOf('bwrap'), [...words, '--chdir', '/layer', '/bin/sh', '-c', script, tar], {
    env: { PATH: '/usr/bin:/bin', LC_ALL: 'C' },
  });

  let failure: Error | undefined;
  const source = Readable.from(input).once('error', (error) => {
    failure = error;
    child.kill('SIGKILL');
  });
  source.pipe(child.stdin.on('error', () => source.destroy()));

  const ended = Promise.all([once(child, 'close'), text(child.stderr)]).then(([[code], errors]) => {
    if (code !== 0) throw failure ?? new Error(errors.trim().slice(-errorTailBytesMax) || `exit code ${code}`);
  });
  return { output: child.stdout, ended };
}
