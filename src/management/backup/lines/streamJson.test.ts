import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { idOf, idPartMax, type StreamItem } from '../../../store/command/index.ts';
import { jsonLineOf, parseJsonLine } from './jsonLine.ts';
import { elementOf } from './streamRow.ts';

test('every item of a stream survives a line of JSON, whatever its bytes', async () => {
  const bytes = fc.uint8Array({ maxLength: 3 });
  const property = fc.property(fc.bigInt(1n, idPartMax), bytes, bytes, fc.nat(), (ms, first, second, count) => {
    const id = idOf(ms, 1n);
    const group = Buffer.from(first).toString('latin1');
    const consumer = Buffer.from(second).toString('latin1');
    const items: StreamItem[] = [
      { kind: 'entry', id, fields: [first, second] },
      { kind: 'header', lastId: id, maxDeletedId: id, entriesAdded: count },
      { kind: 'group', group, lastId: id, entriesRead: count % 2 === 0 ? count : undefined },
      { kind: 'consumer', group, consumer },
      { kind: 'pending', group, consumer, id, deliveredMs: count, deliveries: 2 },
    ];
    const row = {
      key: Buffer.from('s'),
      of: 'stream',
      at: count,
      elements: items.map(elementOf),
      expiresAtMs: undefined,
    } as const;
    expect(parseJsonLine(Buffer.from(jsonLineOf(row)))).toEqual({ ok: true, value: row });
  });
  await fc.assert(property, { seed: 1 });
});

test.each([
  ['{"id":"0-0","fields":["a","b"]}', 'must be a list of entries'],
  ['{"id":"1-0","fields":["a"]}', 'must be a list of entries'],
  ['{"group":"g"}', 'must be a list of entries'],
  ['{"id":"2","fields":["a","b"]},{"id":"1","fields":["a","b"]}', 'out of order'],
])('%s is refused', (items, reason) => {
  expect(parseJsonLine(Buffer.from(`{"key":"s","stream":[${items}]}`))).toEqual({
    ok: false,
    error: expect.stringContaining(reason),
  });
});
