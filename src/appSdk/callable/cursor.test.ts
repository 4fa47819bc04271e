import fc from 'fast-check';
import { expect, test } from 'vitest';
import { cursorIn, textOfCursor } from './cursor.ts';

const stamp = fc.stringMatching(/^[0-9a-f]{28}$/);
const cursors = fc.oneof(
  fc.record({ kind: fc.constant('beginning'), atMs: fc.integer({ min: 0, max: 9e14 }) }),
  fc.record({ kind: fc.constant('after'), stamp }),
  fc.record({ kind: fc.constant('within'), stamp, count: fc.integer({ min: 1, max: 1e8 }) }),
);

test('a cursor survives as text, and nothing that is added to it does', () => {
  const property = fc.property(cursors, fc.stringMatching(/^[^\d-]+$/), (cursor, more) => {
    expect(cursorIn(textOfCursor(cursor))).toEqual(cursor);
    expect(cursorIn(textOfCursor(cursor) + more)).toBeUndefined();
  });
  fc.assert(property, { seed: 1 });
});
