import { type CommandOf, type Element, headOf, type SimpleAnswer } from '../../command/index.ts';
import { answerOverheadBytes, rangeRowsMax, storedPageBytesMax } from '../limits.ts';
import type { StateData } from '../stateData.ts';

export function readStored(data: StateData, { key, from, to, isDown, rowsMax }: CommandOf<'readStored'>): SimpleAnswer {
  const item = data.live(key);
  const rows: Element[] = [];
  const page = { kind: 'stored', item: item?.row, rows, nowMs: data.nowMs } as const;
  if (item === undefined || item.isPlain) return { ...page, more: false };

  let bytesLeft = storedPageBytesMax;
  for (const [name, value] of data.elements.entries(key, { from, to }, isDown)) {
    bytesLeft -= name.length + value.length + answerOverheadBytes;
    if (rows.length >= Math.min(rowsMax, rangeRowsMax) || (bytesLeft < 0 && rows.length > 0))
      return { ...page, more: true };
    rows.push({ name, value });
  }

  return { ...page, more: false };
}

/** The transaction of this command has checked the version of the key from which its rows were computed. */
export function writeStored(
  data: StateData,
  { key, value, of, expiresAtMs, rows }: CommandOf<'writeStored'>,
): SimpleAnswer {
  const found = data.find(key);
  // The script did not see the elements of an expired collection, so its rows do not remove them.
  if (found !== undefined && (value === undefined || !data.isLive(found))) data.remove(key, found);
  if (value !== undefined && of === 'plain') data.put(key, data.find(key), value, expiresAtMs);
  else if (value !== undefined && of !== 'plain') {
    for (const row of rows) data.elements.fulfil({ owner: key, ...row });
    data.putHead(key, data.find(key), of, headOf(value), expiresAtMs);
  }
  return { kind: 'ok', version: data.version };
}
