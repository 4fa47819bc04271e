import { expect, test } from 'vitest';
import { roomOf } from './volumeRoom.ts';

const mebibyte = 2 ** 20;
const usage = { usedBytes: 90 * mebibyte, diskRoomBytes: 500 * mebibyte, freeInodes: 1_000 };

test.each([
  [{}, false, 500, undefined],
  [{ diskRoomBytes: mebibyte }, false, 1, 'disk'],
  [{ freeInodes: 0 }, false, 500, 'inodes'],
  [{ limitBytes: 100 * mebibyte }, false, 10, undefined],
  [{ limitBytes: 50 * mebibyte }, false, 0, 'limit'],
  [{ limitBytes: 50 * mebibyte }, true, 500, undefined],
])('with %o and a lifted limit %s the room is %i MiB', (change, isLimitLifted, mebibytes, shortage) => {
  expect(roomOf({ ...usage, ...change }, 2 ** 40, isLimitLifted)).toEqual({ bytes: mebibytes * mebibyte, shortage });
});
