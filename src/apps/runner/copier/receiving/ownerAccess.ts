import { chmodSync, lstatSync, readdirSync, rmSync } from 'node:fs';
import { type FileTree, parentsOf } from '../fileTree.ts';

/** Gives the owner full access to entries of a copy for a moment, since their modes are those of the application. */
export class OwnerAccess {
  readonly #tree: FileTree;
  readonly #modes = new Map<string, number>();

  constructor(tree: FileTree) {
    this.#tree = tree;
  }

  /** The folders above it must be accessible. */
  grant(path: string): void {
    const mode = grant(this.#tree.pathOf(path));
    if (mode !== undefined) this.#modes.set(path, mode);
  }

  grantWithParents(path: string): void {
    for (const one of [...parentsOf(path), path]) this.grant(one);
  }

  /** Called after an entry got a new mode, or was removed. */
  release(path: string): void {
    this.#modes.delete(path);
  }

  /** Removes an entry with its content. */
  remove(path: string): void {
    const full = this.#tree.pathOf(path);
    grantAll(full);
    rmSync(full, { recursive: true, force: true });

    for (const other of this.#modes.keys()) if (`${other}/`.startsWith(`${path}/`)) this.release(other);
  }

  /** Sets all modes back, from the bottom up. */
  restore(): void {
    const modes = [...this.#modes].sort(([a], [b]) => b.length - a.length);
    for (const [path, mode] of modes) chmodSync(this.#tree.pathOf(path), mode);
    this.#modes.clear();
  }
}

/** Returns the mode before, if it had to change. */
function grant(path: Buffer): number | undefined {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats === undefined || stats.isSymbolicLink()) return undefined;

  const needed = stats.isDirectory() ? 0o700 : 0o600;
  if ((stats.mode & needed) === needed) return undefined;

  chmodSync(path, stats.mode | needed);
  return stats.mode;
}

function grantAll(path: Buffer): void {
  if (!lstatSync(path, { throwIfNoEntry: false })?.isDirectory()) return;

  grant(path);
  for (const name of readdirSync(path, 'buffer')) grantAll(Buffer.concat([path, Buffer.from('/'), name]));
}
