import { emptyBytes, type Key, keyOfBytes } from '../../../foundation/base/index.ts';
import type { SimpleCommand } from '../../../store/command/index.ts';
import type { ValueCodec } from '../valueCodec.ts';

/** Members of a set are identified by their encoded bytes. */
export function nameOf<V>(values: ValueCodec<V>, member: V): Key {
  return keyOfBytes(values.encode(member));
}

export function additionOf(key: Key, names: readonly Key[]): SimpleCommand {
  const elements = names.map((name) => ({ name, value: emptyBytes }));
  return { kind: 'collectionEdit', key, of: 'set', does: { kind: 'add', elements, whenAbsent: true } };
}

export function removalOf(key: Key, names: readonly Key[]): SimpleCommand {
  return { kind: 'collectionEdit', key, of: 'set', does: { kind: 'remove', names } };
}

export function membershipOf(key: Key, name: Key): SimpleCommand {
  return { kind: 'collectionRead', key, of: 'set', at: { kind: 'holds', names: [name] } };
}

export function membersOf(key: Key): SimpleCommand {
  return { kind: 'collectionRead', key, of: 'set', at: { kind: 'elements' } };
}

export function pageOf(key: Key, from: number, rowsMax: number): SimpleCommand {
  return { kind: 'collectionRead', key, of: 'set', at: { kind: 'page', from, rowsMax } };
}

/** The changes of a transaction to the members of sets: true adds a member, false removes it. */
export class SetChanges {
  readonly #changes = new Map<Key, Map<Key, boolean>>();

  note(key: Key, name: Key, isThere: boolean): void {
    const known = this.#changes.get(key) ?? new Map<Key, boolean>();
    this.#changes.set(key, known.set(name, isThere));
  }

  /** The change of a member, or undefined if there is none. */
  of(key: Key, name: Key): boolean | undefined {
    return this.#changes.get(key)?.get(name);
  }

  applied(key: Key, names: ReadonlySet<Key>): ReadonlySet<Key> {
    const after = new Set(names);
    for (const [name, isThere] of this.#changes.get(key) ?? []) {
      if (isThere) after.add(name);
      else after.delete(name);
    }
    return after;
  }

  /** The whole value is overwritten or deleted, so earlier changes of its members no longer count. */
  forget(key: Key): void {
    this.#changes.delete(key);
  }

  /**
   * The commands that add and remove members. They read nothing, so they do not conflict with changes of other members.
   */
  commands(): SimpleCommand[] {
    return [...this.#changes].flatMap(([key, names]) => {
      const said = (isThere: boolean): Key[] => [...names].filter(([, one]) => one === isThere).map(([name]) => name);
      const added = said(true);
      const removed = said(false);
      return [
        ...(added.length > 0 ? [additionOf(key, added)] : []),
        ...(removed.length > 0 ? [removalOf(key, removed)] : []),
      ];
    });
  }
}
