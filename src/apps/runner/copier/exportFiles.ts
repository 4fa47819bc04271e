import { isUtf8 } from 'node:buffer';
import { chmodSync, constants, linkSync, lstatSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { lossText, type OnLoss, readAttributes, writeAttributes } from './attributes.ts';
import { FileTree, textOf } from './fileTree.ts';
import type { Link, Request } from './messages.ts';
import { Receiver } from './receiving/receiver.ts';
import { filesName } from './receiving/storedUpdate.ts';
import { Sender } from './sending/sender.ts';
import { hasSqliteHeader } from './sqlite/sqliteFormat.ts';

/** Others, such as capabilities, would give the files of an application rights on the machine of the client. */
const exportedAttribute = /^(user\.|system\.posix_acl_)/;

/** A folder of which only one file counts. */
class SingleFile extends FileTree {
  readonly #name: string;

  constructor(path: string) {
    super(dirname(path));
    this.#name = Buffer.from(basename(path)).toString('latin1');
  }

  override list(): string[] {
    return this.find(this.#name)?.entry.type === 'folder' ? [] : [this.#name];
  }
}

/** Makes `own` a copy of the file or the subfolder `path` of a folder, with consistent databases. */
export function exportFiles(folder: string, path: string, own: string, onLoss: OnLoss): void {
  const source = join(folder, path);
  const stats = statSync(source, { throwIfNoEntry: false });
  if (stats === undefined) throw new Error(`the folder has no ${JSON.stringify(path)}`);

  const tree = stats.isDirectory() ? new FileTree(source) : new SingleFile(source);
  new Sender({ tree, link: linkTo(new Receiver(own)), scratch: own, onSuspend: () => undefined }).complete();

  const copy = new FileTree(join(own, filesName));
  for (const [file, { type }] of [...copy.walk()])
    if (type === 'file' && isUtf8(copy.pathOf(file)) && copy.read(file, hasSqliteHeader))
      applyLog(String(copy.pathOf(file)));

  const paths = [...copy.walk()].map(([file]) => file);
  joinHardLinks(tree, copy, paths, onLoss);
  copyAttributes(tree, copy, stats.isDirectory() ? ['.', ...paths] : paths, onLoss);
}

function joinHardLinks(source: FileTree, copy: FileTree, paths: readonly string[], onLoss: OnLoss): void {
  const firstPaths = new Map<string, string>();

  for (const path of paths) {
    const stats = lstatSync(source.pathOf(path), { bigint: true, throwIfNoEntry: false });
    if (!stats?.isFile() || stats.nlink < 2n) continue;

    const inode = `${stats.dev} ${stats.ino}`;
    const first = firstPaths.get(inode) ?? path;
    firstPaths.set(inode, first);
    if (first === path) continue;

    if (copy.read(path, hasSqliteHeader)) {
      onLoss(`the hard link ${textOf(path)} becomes a separate file, because each name of a database has its own log`);
      continue;
    }

    replaceByLink(copy, path, first);
  }
}

/** Its folder may be read-only. */
function replaceByLink(copy: FileTree, path: string, original: string): void {
  const folder = copy.pathOf(dirname(path));
  const { mode } = statSync(folder);

  chmodSync(folder, mode | constants.S_IWUSR);
  rmSync(copy.pathOf(path));
  linkSync(copy.pathOf(original), copy.pathOf(path));
  chmodSync(folder, mode);
}

function copyAttributes(source: FileTree, copy: FileTree, paths: readonly string[], onLoss: OnLoss): void {
  const all = readAttributes(source, paths, onLoss);
  const exported = all.filter(({ name }) => exportedAttribute.test(name));
  writeAttributes(copy, exported, onLoss);

  for (const attribute of all)
    if (!exportedAttribute.test(attribute.name))
      onLoss(lossText(attribute, 'only ACLs and user attributes leave the peer'));
}

/** Makes a database one file, because people pass it on without its log. */
function applyLog(path: string): void {
  try {
    using connection = new DatabaseSync(path);
    connection.exec('pragma schema_version');
  } catch {
    // The log stays beside the database.
  }
}

function linkTo(receiver: Receiver): Link {
  return {
    send: (request, bytes) => void receiver.handle(request, bytes),
    ask: <T>(requests: readonly Request[]) => requests.map((request) => receiver.handle(request) as T),
  };
}
