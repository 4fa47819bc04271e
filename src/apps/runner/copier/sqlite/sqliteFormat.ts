import { fstatSync } from 'node:fs';
import { bytesAt, type FileTree } from '../fileTree.ts';

/** The offsets of fields in the header of a database (https://sqlite.org/fileformat2.html). */
const headerAt = { pageBytes: 16, pages: 28, end: 100 } as const;
const magic = 'SQLite format 3\0';
/** The first bytes of a log and of a journal, in hexadecimal. */
const logMagics = { '-wal': /^377f068[23]/, '-journal': /^d9d505f920a163d7/ };

/** Returns the paths of the files that SQLite keeps beside a database. */
export function companionsOf(path: string): readonly string[] {
  return [`${path}-wal`, `${path}-shm`, `${path}-journal`];
}

/** Returns the path of the database if this may be one of its companions, and otherwise the path itself. */
export function databaseOf(path: string): string {
  return path.replace(/(?<=[^/])-(wal|shm|journal)$/, '');
}

export function hasSqliteHeader(descriptor: number): boolean {
  return bytesAt(descriptor, 0, magic.length).toString('latin1') === magic;
}

/** Whether a file is a database. The first half of an uploaded one is not. */
export function isDatabase(tree: FileTree, path: string): boolean {
  const isWhole = (): boolean => tree.read(path, hasAllPages) ?? false;

  // A database lacks pages only while it has a log, which may end between the first two checks.
  return isWhole() || hasLog(tree, path) || isWhole();
}

function hasAllPages(descriptor: number): boolean {
  const header = bytesAt(descriptor, 0, headerAt.end);
  if (header.length < headerAt.end || !hasSqliteHeader(descriptor)) return false;

  const field = header.readUInt16BE(headerAt.pageBytes);
  const pageBytes = field === 1 ? 65_536 : field;
  return header.readUInt32BE(headerAt.pages) * pageBytes <= fstatSync(descriptor).size;
}

/** An empty or encrypted database is recognised by its log or journal. */
function hasLog(tree: FileTree, path: string): boolean {
  return Object.entries(logMagics).some(
    ([suffix, start]) =>
      tree.find(path + suffix)?.entry.type === 'file' &&
      tree.read(path + suffix, (descriptor) => start.test(bytesAt(descriptor, 0, 8).toString('hex'))),
  );
}
