import { copyBytes, type Key, must } from '../../../foundation/base/index.ts';
import type { CommandOf, SimpleAnswer } from '../../command/index.ts';
import { itemCodec } from '../item.ts';
import { stagedKeptMs } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import { moveElements } from './rehoming.ts';
import { stagingKeyOf } from './stagingKey.ts';

/** The rows count as a list until they are adopted, so nothing interprets them. They expire if their sender is gone. */
export function stageRows(data: StateData, { key, rows, isFirst }: CommandOf<'stageRows'>): SimpleAnswer {
  if (isFirst) data.remove(key, data.find(key));

  const old = data.find(key);
  const head = { count: rows.length + (old?.collectionHeader.count ?? 0), bytes: 0, first: 0, expiring: undefined };
  for (const { name, value } of rows) data.elements.set(key, name, copyBytes(value), true);

  data.putHead(key, old, 'list', head, Math.floor(data.timeMs) + stagedKeptMs);
  return { kind: 'ok', version: data.version };
}

/** Its transaction has checked the version of the staging key. */
export function adoptRows(data: StateData, { key, to, item: row }: CommandOf<'adoptRows'>): SimpleAnswer {
  const { kind, collectionHeader, expiresAtMs } = must(itemCodec.decode(row), 'a leader sent an invalid row');
  if (kind === 'plain') return { kind: 'error', problem: 'malformed', text: 'only collections are staged' };

  // It has expired by the clock of this cell only. A write intent would move its rows to a key without a head.
  if (expiresAtMs <= data.timeMs) {
    for (const one of [to, key]) data.remove(one, data.find(one));
    return { kind: 'ok', version: data.version };
  }

  data.vacate(to);
  if (data.isInTrial) data.elements.intendMove(key, to);
  else moveElements(data, key, to);

  data.remove(key, data.find(key));
  data.putHead(to, undefined, kind, collectionHeader, expiresAtMs);
  return { kind: 'ok', version: data.version };
}

/** Whether a border would separate a key from its staged rows. */
export function isStagingAcross(data: StateData, border: Key): boolean {
  for (let at = border.indexOf('\0'); at >= 0; at = border.indexOf('\0', at + 1)) {
    const key = stagingKeyOf(border.slice(0, at));
    if (border <= key && data.find(key) !== undefined) return true;
  }

  return false;
}
