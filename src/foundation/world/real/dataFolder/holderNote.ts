import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ownMark, type ProcessMark, stateOf } from './processMark.ts';

const noteName = 'process.json';

/** The content of the note. Its inode shows whether it was written in this folder or copied with another one. */
interface Note extends ProcessMark {
  readonly inode: number | undefined;
}

/** Writes a note next to the engine's files in `path`: this process uses the folder. */
export function writeNote(path: string): void {
  const mark = ownMark();
  if (mark === undefined) return;
  try {
    writeFileSync(join(path, noteName), `${JSON.stringify({ ...mark, inode: inodeIn(path) } satisfies Note)}\n`);
  } catch (error) {
    // A peer must start on a full disk too. Then only the kernel's locks keep others out.
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  }
}

export function removeNote(path: string): void {
  rmSync(join(path, noteName), { force: true });
}

/** The process that the note names, unless it has ended. A process that was killed leaves its note. */
export function notedProcess(
  path: string,
): { readonly processId: number; readonly state: 'runs' | 'unknown' } | undefined {
  const note = readNote(path);
  if (note === undefined || note.inode !== inodeIn(path)) return undefined;
  const state = stateOf(note);
  return state === 'ended' ? undefined : { processId: note.processId, state };
}

/** The content of the note; undefined if there is none or if a crash cut it off. */
function readNote(path: string): Note | undefined {
  try {
    return JSON.parse(readFileSync(join(path, noteName), 'utf8')) as Note;
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (error instanceof SyntaxError || ['ENOENT', 'ENOTDIR'].includes(code)) return undefined;
    throw error;
  }
}

function inodeIn(path: string): number | undefined {
  return statSync(join(path, 'data.mdb'), { throwIfNoEntry: false })?.ino;
}
