import { isUtf8 } from 'node:buffer';
import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { FileTree } from './fileTree.ts';
import type { Link, Request } from './messages.ts';
import { Receiver } from './receiving/receiver.ts';
import { filesName } from './receiving/storedUpdate.ts';
import { Sender } from './sending/sender.ts';
import { type Connection, loadDriver } from './sqlite/driver.ts';
import { hasSqliteHeader } from './sqlite/sqliteFormat.ts';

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
export function exportFiles(folder: string, path: string, own: string): void {
  const source = join(folder, path);
  const stats = statSync(source, { throwIfNoEntry: false });
  if (stats === undefined) throw new Error(`the folder has no ${JSON.stringify(path)}`);

  const tree = stats.isDirectory() ? new FileTree(source) : new SingleFile(source);
  new Sender({ tree, link: linkTo(new Receiver(own)), scratch: own, onSuspend: () => undefined }).complete();

  const copy = new FileTree(join(own, filesName));
  for (const [file, { type }] of [...copy.walk()])
    if (type === 'file' && isUtf8(copy.pathOf(file)) && copy.read(file, hasSqliteHeader))
      applyLog(String(copy.pathOf(file)));
}

/** Makes a database one file, because people pass it on without its log. */
function applyLog(path: string): void {
  let connection: Connection | undefined;

  try {
    const Database = loadDriver();
    connection = new Database(path);
    connection.exec('pragma schema_version');
  } catch {
    // The log stays beside the database.
  } finally {
    connection?.close();
  }
}

function linkTo(receiver: Receiver): Link {
  return {
    send: (request, bytes) => void receiver.handle(request, bytes),
    ask: <T>(requests: readonly Request[]) => requests.map((request) => receiver.handle(request) as T),
  };
}
