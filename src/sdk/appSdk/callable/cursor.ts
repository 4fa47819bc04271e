import { checksumOfKey, type Key } from '../../../foundation/base/index.ts';

/** A place among the events of one component. Browsers pass its text back, so that may be anything. */
export type Cursor =
  /** The component has had no event until this time. */
  | { readonly kind: 'beginning'; readonly atMs: number }
  /** After all events of the commit with this stamp. */
  | { readonly kind: 'after'; readonly stamp: string }
  /** After the first `count` of them. */
  | { readonly kind: 'within'; readonly stamp: string; readonly count: number };

const pattern = /^(?:t(?<atMs>\d{1,15})|(?<stamp>[0-9a-f]{28})(?:-(?<count>[1-9]\d{0,8}))?)$/;

/** `owner` names the component. Those of one range have the same stamps, so the text begins with its checksum. */
export function textOfCursor(owner: Key, cursor: Cursor): string {
  if (cursor.kind === 'beginning') return `${prefixOf(owner)}t${Math.floor(cursor.atMs)}`;
  return prefixOf(owner) + (cursor.kind === 'after' ? cursor.stamp : `${cursor.stamp}-${cursor.count}`);
}

/** Returns undefined for an invalid text, or the cursor of another component. */
export function cursorIn(owner: Key, text: string): Cursor | undefined {
  const prefix = prefixOf(owner);
  if (!text.startsWith(prefix)) return undefined;

  const { atMs, stamp, count } = pattern.exec(text.slice(prefix.length))?.groups ?? {};
  if (atMs !== undefined) return { kind: 'beginning', atMs: Number(atMs) };
  if (stamp === undefined) return undefined;

  return count === undefined ? { kind: 'after', stamp } : { kind: 'within', stamp, count: Number(count) };
}

function prefixOf(owner: Key): string {
  return `${checksumOfKey(owner).toString(36)}.`;
}
