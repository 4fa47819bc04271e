import {
  failure,
  intersection,
  type Key,
  keyAfter,
  prefixRange,
  type Result,
  success,
} from '../../../foundation/base/index.ts';
import type { PrefixesReport } from '../../../management/httpApi/index.ts';
import { prefixOfDatabase } from '../../../store/command/index.ts';
import type { Root } from '../core/root.ts';
import { adminReplyOf } from '../http/index.ts';
import { commandsMsMax, prefixesMax, prefixPageBytes, prefixPageRows, prefixReadsMax } from './limits.ts';

/** The keys of the other databases sort above all text. */
const textKeys = { from: '', to: prefixOfDatabase(1) };

/**
 * Returns the prefixes that are one `:` or `/` longer than the given one. It skips the rest of each prefix that it has
 * found, so the number of keys hardly matters.
 */
export async function prefixesBelow(
  { bridge }: Pick<Root, 'bridge'>,
  prefix: Key,
): Promise<Result<PrefixesReport, string>> {
  const found = new Set<Key>();
  let range = intersection(prefixRange(prefix), textKeys);
  for (let reads = 0; range !== undefined && reads < prefixReadsMax && found.size < prefixesMax; reads++) {
    const page = { rowsMax: prefixPageRows, bytesMax: prefixPageBytes, isDown: false, withValues: false };
    const reply = adminReplyOf(
      await bridge.call({ kind: 'range', ...range, ...page }, commandsMsMax),
      'listed its keys',
    );
    if (!reply.ok) return reply;
    if (reply.value.kind !== 'rows') return failure('the store sent no keys');

    let next: Key | undefined;
    for (const { key } of reply.value.rows) {
      const segment = /^[^:/]*[:/]/.exec(key.slice(prefix.length))?.[0];
      if (segment !== undefined) found.add(prefix + segment);
      next = segment === undefined ? keyAfter(key) : prefixRange(prefix + segment).to;
    }

    range = reply.value.more && next !== undefined ? intersection(range, { from: next, to: undefined }) : undefined;
  }
  return success({
    prefixes: [...found].slice(0, prefixesMax),
    hasMore: range !== undefined || found.size > prefixesMax,
  });
}
