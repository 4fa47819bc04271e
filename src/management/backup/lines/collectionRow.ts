import type { Buffer } from 'node:buffer';
import { must } from '../../../foundation/base/index.ts';
import { type CollectionKind, scoreOf } from '../../../store/command/index.ts';

/**
 * Some elements of a collection. `name` is a member or a field, `value` is the value of a field or of a list element,
 * or an encoded score. The elements of a stream are its rows. Only fields of a hash expire.
 */
export interface CollectionRow {
  readonly key: Buffer;
  readonly of: CollectionKind;
  /** Number of elements of the collection before these. */
  readonly at: number;
  readonly elements: readonly { readonly name: Buffer; readonly value: Buffer; readonly expiresAtMs?: number }[];
  readonly expiresAtMs: number | undefined;
}

/** Whether the rows of such a collection must be written in their order. */
export function isSequence(of: CollectionKind): boolean {
  return of === 'list' || of === 'stream';
}

/** The encoded score of a member as Redis reads it. */
export function textOfScore(value: Buffer): string {
  const score = must(scoreOf(value), 'a member of a sorted set has no score');
  return Number.isFinite(score) ? String(score) : score > 0 ? 'inf' : '-inf';
}

interface Sized {
  readonly length: number;
}

/** The bytes of keys, names and values. */
export function bytesOfElements({
  key,
  elements,
}: {
  readonly key: Sized;
  readonly elements: readonly { readonly name: Sized; readonly value: Sized }[];
}): number {
  return elements.reduce((sum, { name, value }) => sum + name.length + value.length, key.length);
}
