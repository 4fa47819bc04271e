import { type Bytes, type Key, keyOfBytes } from '../../../foundation/base/index.ts';
import type { Collection } from '../collections/collection.ts';
import { nameOfRow, rowOfName } from '../collections/namedRows.ts';
import { idBytes, readNumber, TreeNode, writeNumber } from './treeNode.ts';

/** The root is the first row of its collection, so a script over several cells gets it with the first page. */
const nodePrefix: Key = 'i';
export const rootId = 0;
/** The row with the highest id that was given to a node. It exists while the root is a branch. */
const lastIdRow: Key = '\xff';

interface CachedNode {
  readonly stored: Bytes | undefined;
  /** Undefined if the node was removed. */
  node: TreeNode | undefined;
}

/** The nodes of one tree during a command. Each is read once, and written once by `flush`. */
export class NodeRows {
  readonly #rows: Collection;
  readonly #cache = new Map<number, CachedNode>();

  constructor(rows: Collection, isEmpty: boolean) {
    this.#rows = rows;
    if (isEmpty) this.#cache.set(rootId, { stored: undefined, node: TreeNode.empty('leaf') });
  }

  get isDamaged(): boolean {
    return this.#rows.isDamaged;
  }

  /** Undefined if the row is damaged. */
  get(id: number): TreeNode | undefined {
    const cached = this.#cache.get(id);
    if (cached !== undefined) return cached.node;

    const stored = this.#rows.getIndex(nodePrefix, rowOfId(id));
    if (stored === undefined) this.#rows.onMissingRow();

    const node = stored && new TreeNode(stored);
    this.#cache.set(id, { stored, node });
    return node;
  }

  /** Returns the id of the new node. */
  add(node: TreeNode): number {
    const last = this.#rows.getIndex(nodePrefix, lastIdRow);
    const id = 1 + (last === undefined ? rootId : readNumber(last, 0, idBytes));
    this.#rows.setIndex(nodePrefix, lastIdRow, last, bytesOfId(id));
    this.#cache.set(id, { stored: this.#cache.get(id)?.stored, node });
    return id;
  }

  remove(id: number): void {
    this.#cache.get(id)!.node = undefined;
  }

  replaceRoot(node: TreeNode): void {
    this.#cache.get(rootId)!.node = node;
    if (node.isLeaf) this.#rows.setIndex(nodePrefix, lastIdRow, this.#rows.getIndex(nodePrefix, lastIdRow), undefined);
  }

  /** Writes the changed nodes. They must not be used afterwards. */
  flush(): void {
    for (const [id, { stored, node }] of this.#cache) {
      const bytes = node === undefined || node.length === 0 ? undefined : node.bytes;
      if (bytes !== stored) this.#rows.setIndex(nodePrefix, rowOfId(id), stored, bytes);
    }
  }
}

function rowOfId(id: number): Key {
  return id === rootId ? '' : keyOfBytes(bytesOfId(id));
}

function bytesOfId(id: number): Bytes {
  const bytes = new Uint8Array(idBytes);
  writeNumber(bytes, 0, idBytes, id);
  return bytes;
}

/** Whether a row of any collection is certainly one of these. A name of three bytes may have a row of the same shape. */
export function isNodeRow(row: Key): boolean {
  if (!row.startsWith(nodePrefix)) return false;
  return (
    row.length <= nodePrefix.length + lastIdRow.length ||
    (row.length === nodePrefix.length + idBytes && rowOfName(nameOfRow(row)) !== row)
  );
}
