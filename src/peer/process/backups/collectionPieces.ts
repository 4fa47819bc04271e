import { copyBytes } from '../../../foundation/base/index.ts';
import { type BackupRecord, pieceBytesGoal } from '../../../management/backup/index.ts';
import type { CollectionKind, Field } from '../../../store/command/index.ts';
import { backupElementsMax } from '../core/limits.ts';

/** A collection in a backup. */
interface Saved {
  readonly key: string;
  readonly of: CollectionKind;
  readonly expiresAtMs: number | undefined;
}

/**
 * Divides the elements of a collection into records of a backup. The ends of pages depend on the engine and differ
 * between members. The ends of records depend on the elements alone, so the same elements are always exported as the
 * same lines.
 */
export function* collectionRecords(saved: Saved, pages: Iterable<readonly Field[]>): Generator<BackupRecord, void> {
  let at = 0;
  let bytes = 0;
  let elements: Field[] = [];
  for (const page of pages) {
    for (const element of page) {
      const size = element.name.length + element.value.length;
      if (elements.length >= backupElementsMax || (elements.length > 0 && bytes + size > pieceBytesGoal)) {
        yield recordOf(saved, at, elements);
        at += elements.length;
        bytes = 0;
        elements = [];
      }
      elements.push(element);
      bytes += size;
    }
    // The values are views of the page, which the next page overwrites.
    elements = elements.map((element) => ({ ...element, value: copyBytes(element.value) }));
  }

  if (elements.length > 0) yield recordOf(saved, at, elements);
}

function recordOf(saved: Saved, at: number, elements: readonly Field[]): BackupRecord {
  const expiries = elements.map(({ expiresAtMs }) => expiresAtMs);
  const fieldExpiries = expiries.some((one) => one !== undefined) ? expiries : undefined;

  return { kind: 'elements', ...saved, at, elements, fieldExpiries };
}
