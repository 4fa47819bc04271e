import { failure, type Key, prefixRange, type Result, success } from '../../../foundation/base/index.ts';
import type { DegreeReport } from '../../../management/httpApi/index.ts';
import type { Bridge } from '../../../sdk/client/index.ts';
import type { CellHint } from '../../../store/cell/index.ts';
import { textOfKey } from '../core/keyText.ts';
import { arrangeMsMax } from '../core/limits.ts';
import { adminReplyOf } from '../http/index.ts';

/** The replication factors of prefixes that the cells have stored, sorted by prefix. */
export function replicationFactorsIn(cells: readonly CellHint[]): DegreeReport[] {
  const found = new Map<Key, { replicas: number; cells: string[] }>();
  for (const { cell, degrees } of cells) {
    for (const { prefix, replicas } of degrees) {
      const known = found.get(prefix) ?? { replicas, cells: [] };
      found.set(prefix, { replicas, cells: [...known.cells, cell] });
    }
  }
  const sorted = [...found].sort(([a], [b]) => (a < b ? -1 : 1));
  return sorted.map(([prefix, factor]) => ({ prefix: textOfKey(prefix), ...factor }));
}

/**
 * Stores the replication factor in all cells with keys of the prefix, one after the other. 0 removes it. Repeating it
 * is safe.
 */
export async function setDegree(bridge: Bridge, prefix: Key, replicas: number): Promise<Result<undefined, string>> {
  const { to: end } = prefixRange(prefix);
  const untilMs = performance.now() + arrangeMsMax;
  const request = { kind: 'degree', prefix, replicas } as const;
  let at: Key = prefix;

  while (performance.now() < untilMs) {
    const reply = await bridge.call({ kind: 'arrange', at, wish: request }, untilMs - performance.now());
    const outcome = adminReplyOf(reply, 'stored the setting');
    if (!outcome.ok) return outcome;
    if (outcome.value.kind !== 'arranged')
      return failure('the leader of a cell runs another version. Upgrade all peers, then try again');

    const { upTo } = outcome.value;
    if (upTo === undefined || (end !== undefined && upTo >= end)) return success(undefined);
    at = upTo;
  }

  return failure('some cells did not store it in time. Run the same command again');
}
