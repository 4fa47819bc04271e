import type { Key } from '../../../foundation/base/index.ts';
import type { Collection } from '../collections/collection.ts';
import { nodeBytesMax, nodeEntriesMin } from '../limits.ts';
import { NodeRows, rootId } from './nodeRows.ts';
import { type Link, TreeNode } from './treeNode.ts';

/** The way from the root to a rank. */
interface Path {
  /** The branches from the lowest to the root, each with the entry that was followed. */
  readonly steps: readonly { readonly branch: TreeNode; readonly index: number }[];
  readonly leaf: TreeNode;
  readonly index: number;
}

/**
 * A sequence of keys of up to 255 bytes, as a B+ tree whose branches count the keys below them (COL-3). The caller
 * keeps it sorted. An operation that meets a damaged row ends early.
 */
export class CountedTree {
  readonly #nodes: NodeRows;
  #size: number;

  constructor(rows: Collection, size: number) {
    this.#nodes = new NodeRows(rows, size === 0);
    this.#size = size;
  }

  get size(): number {
    return this.#size;
  }

  /** The number of leading keys for which `isBefore` holds. It must hold for no later key. */
  search(isBefore: (key: Key) => boolean): number {
    let rank = 0;
    let node = this.#nodes.get(rootId);
    while (node !== undefined) {
      const index = node.search(isBefore);
      if (node.isLeaf || index === 0) return rank + index;
      rank += node.countBefore(index - 1);
      node = this.#nodes.get(node.idAt(index - 1));
    }
    return rank;
  }

  /** The keys from rank `from` (included) to `to` (excluded). Change nothing during the iteration. */
  *keys(from: number, to: number, isDown = false): IterableIterator<Key> {
    for (let left = to - from; left > 0;) {
      const path = this.#pathTo(isDown ? from + left - 1 : to - left);
      if (path === undefined) return;

      const { leaf, index } = path;
      const count = Math.min(left, isDown ? index + 1 : leaf.length - index);
      for (let i = 0; i < count; i++) yield leaf.keyAt(isDown ? index - i : index + i);
      left -= count;
    }
  }

  /** Inserts adjacent keys. Each batch is small enough that its leaf needs at most one split. */
  insert(rank: number, keys: readonly Key[]): void {
    for (let at = 0; at < keys.length; at += 2 * nodeEntriesMin) {
      const path = this.#pathTo(rank + at);
      if (path === undefined) return;

      const some = keys.slice(at, at + 2 * nodeEntriesMin);
      path.leaf.insertKeys(path.index, some);
      this.#size += some.length;
      this.#rebalance(path);
    }
  }

  /** Removes the keys from rank `from` (included) to `to` (excluded). */
  remove(from: number, to: number): void {
    for (let left = to - from; left > 0;) {
      const path = this.#pathTo(from);
      if (path === undefined) return;

      const count = Math.min(left, path.leaf.length - path.index);
      path.leaf.remove(path.index, count);
      this.#size -= count;
      this.#rebalance(path);
      left -= count;
    }
  }

  /** Every change must end with this call. */
  close(): void {
    this.#nodes.flush();
  }

  #pathTo(rank: number): Path | undefined {
    if (this.#nodes.isDamaged) return undefined;

    const steps: Path['steps'][number][] = [];
    let left = rank;
    let node = this.#nodes.get(rootId);
    while (node?.isLeaf === false) {
      const index = node.indexOfRank(left);
      steps.push({ branch: node, index });
      left -= node.countBefore(index);
      node = this.#nodes.get(node.idAt(index));
    }

    return node && { steps: steps.reverse(), leaf: node, index: left };
  }

  /** Updates the branches above a changed leaf. */
  #rebalance({ steps, leaf }: Path): void {
    let child = leaf;
    for (const { branch, index } of steps) {
      if (isUnderfull(child)) this.#merge(branch, Math.max(0, index - 1));
      else this.#relink(branch, index, child);
      child = branch;
    }

    if (isOverfull(child)) this.#addLevel(child);
    else if (!child.isLeaf && child.length === 1) this.#removeLevel(child.idAt(0));
  }

  /** Updates the entry for a child, which is split if it is too large. */
  #relink(branch: TreeNode, index: number, child: TreeNode): void {
    if (isOverfull(child)) {
      const upper = child.splitAt(child.length >>> 1);
      branch.insertLink(index + 1, linkTo(this.#nodes.add(upper), upper));
    }
    branch.updateLink(index, linkTo(branch.idAt(index), child));
  }

  /** Merges a child with the next one. */
  #merge(branch: TreeNode, index: number): void {
    const lower = this.#nodes.get(branch.idAt(index));
    const upper = this.#nodes.get(branch.idAt(index + 1));
    if (lower === undefined || upper === undefined) return;

    lower.append(upper);
    this.#nodes.remove(branch.idAt(index + 1));
    branch.remove(index + 1, 1);
    this.#relink(branch, index, lower);
  }

  #addLevel(oldRoot: TreeNode): void {
    const root = TreeNode.empty('branch');
    root.insertLink(0, linkTo(this.#nodes.add(oldRoot), oldRoot));
    this.#nodes.replaceRoot(root);
    this.#relink(root, 0, oldRoot);
  }

  #removeLevel(onlyChildId: number): void {
    this.#nodes.replaceRoot(this.#nodes.get(onlyChildId)!);
    this.#nodes.remove(onlyChildId);
  }
}

function linkTo(id: number, node: TreeNode): Link {
  return { key: node.keyAt(0), id, count: node.countBefore(node.length) };
}

function isOverfull({ byteLength, length }: TreeNode): boolean {
  return byteLength > nodeBytesMax && length >= 4 * nodeEntriesMin;
}

function isUnderfull({ byteLength, length }: TreeNode): boolean {
  return byteLength < nodeBytesMax / 4 || length < nodeEntriesMin;
}
