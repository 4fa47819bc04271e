import {
  bytesOfKey,
  failure,
  type Key,
  keyAfter,
  prefixRange,
  type Result,
  success,
  textOfBytes,
} from '../../../foundation/base/index.ts';
import type { CallableNamesReport } from '../../../management/httpApi/index.ts';
import { allRanges, decoded, RangeKeys, storedComponent } from '../../../sdk/appSdk/core/index.ts';
import { ask, bridgeOf } from '../../../sdk/client/index.ts';
import type { RowAnswer } from '../../../store/command/index.ts';
import { namePageBytesMax } from '../core/limits.ts';
import type { AppStores, StoredType } from './appStores.ts';

/** The key of a record: its range, and its part after the prefix of the range. */
export interface NameCursor {
  readonly range: number;
  readonly suffix: Key;
}

interface KeyPage {
  readonly rows: readonly (RowAnswer & NameCursor)[];
  readonly hasMore: boolean;
}

/** Undefined if the text is not the `next` of a page. */
export function cursorIn(text: string): NameCursor | undefined {
  const [, range, suffix = ''] = /^(\d{1,3})\.([\w-]{0,1400})$/.exec(text) ?? [];
  if (!allRanges.includes(Number(range))) return undefined;

  return { range: Number(range), suffix: Buffer.from(suffix, 'base64url').toString('latin1') };
}

function textOf({ range, suffix }: NameCursor): string {
  return `${range}.${Buffer.from(suffix, 'latin1').toString('base64url')}`;
}

/** Returns a page of the stored names. It reads a record only if its key has a hash instead of the name. */
export async function readNames(
  stores: AppStores,
  type: StoredType,
  limit: number,
  after?: NameCursor,
): Promise<Result<CallableNamesReport, string>> {
  const page = await readKeys(stores, type, limit, after);
  if (!page.ok) return page;

  const { rows, hasMore } = page.value;
  const names: string[] = [];
  let bytesRead = 0;

  // A record that expires has only receipts.
  for (const row of rows.filter(({ expiresAtMs }) => !expiresAtMs)) {
    if (!row.suffix.startsWith('#')) {
      names.push(textOfBytes(bytesOfKey(row.suffix)));
      continue;
    }

    const value = await stores.valueAt(row.key);
    if (!value.ok) return value;

    const stored = value.value && decoded(storedComponent, value.value);
    if (stored !== undefined) names.push(stored.name);

    bytesRead += value.value?.length ?? 0;
    if (bytesRead > namePageBytesMax) return success({ names, next: textOf(row) });
  }

  const last = rows.at(-1);
  return success({ names, next: hasMore && last !== undefined ? textOf(last) : undefined });
}

/** Each round reads twice as many ranges. So a large type needs one read, and a small one eight round trips. */
async function readKeys(
  stores: AppStores,
  type: StoredType,
  limit: number,
  after?: NameCursor,
): Promise<Result<KeyPage, string>> {
  const unread = allRanges.slice(after?.range);
  const rows = [];

  for (let count = 1; unread.length > 0; count *= 2) {
    const rowsMax: number = limit + 1 - rows.length;
    const reads = unread.splice(0, count).map((range) => readRange(stores, type, range, rowsMax, after));

    for (const page of await Promise.all(reads)) {
      if (!page.ok) return page;

      rows.push(...page.value.rows);
      if (page.value.hasMore || rows.length > limit) return success({ rows: rows.slice(0, limit), hasMore: true });
    }
  }

  return success({ rows, hasMore: false });
}

async function readRange(
  { store }: AppStores,
  { prefix, type }: StoredType,
  range: number,
  rowsMax: number,
  after?: NameCursor,
): Promise<Result<KeyPage, string>> {
  const start = prefix + new RangeKeys(type, range).records;
  const from = after?.range === range ? keyAfter(start + after.suffix) : start;
  const options = { rowsMax, bytesMax: namePageBytesMax, isDown: false, withValues: false };

  const answer = await ask(bridgeOf(store), { kind: 'range', from, to: prefixRange(start).to, ...options });
  if (!answer.ok) return failure(answer.error.message);
  if (answer.value.kind !== 'rows') return success({ rows: [], hasMore: false });

  const rows = answer.value.rows.map((row) => ({ ...row, range, suffix: row.key.slice(start.length) }));
  return success({ rows, hasMore: answer.value.more });
}
