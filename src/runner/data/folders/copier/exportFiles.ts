import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { FileTree } from './fileTree.ts';
import type { Link, Request } from './messages.ts';
import { Receiver } from './receiving/receiver.ts';
import { Sender } from './sending/sender.ts';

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
}

function linkTo(receiver: Receiver): Link {
  return {
    send: (request, bytes) => void receiver.handle(request, bytes),
    ask: <T>(requests: readonly Request[]) => requests.map((request) => receiver.handle(request) as T),
  };
}
