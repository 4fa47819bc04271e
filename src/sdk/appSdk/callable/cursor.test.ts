import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { cursorIn, textOfCursor } from './cursor.ts';

const stamp = fc.stringMatching(/^[0-9a-f]{28}$/);
const cursors = fc.oneof(
  fc.record({ kind: fc.constant('beginning'), atMs: fc.integer({ min: 0, max: 9e14 }) }),
  fc.record({ kind: fc.constant('after'), stamp }),
  fc.record({ kind: fc.constant('within'), stamp, count: fc.integer({ min: 1, max: 1e8 }) }),
);

test('a cursor survives as text, but not with an addition or at another component', async () => {
  const property = fc.property(cursors, fc.stringMatching(/^[^\d-]+$/), (cursor, more) => {
    expect(cursorIn('a', textOfCursor('a', cursor))).toEqual(cursor);
    expect(cursorIn('a', textOfCursor('a', cursor) + more)).toBeUndefined();
    expect(cursorIn('b', textOfCursor('a', cursor))).toBeUndefined();
  });
  await fc.assert(property, { seed: 1 });
});
