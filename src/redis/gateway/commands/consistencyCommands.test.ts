import { describe, expect, test } from 'vitest';
import { TestGateway } from '../../../../test/fixtures/rigs/testGateway.ts';

/** The call to the store for the last line, and the replies to all lines. */
function told(...lines: string[]) {
  const gateway = new TestGateway();
  const client = gateway.connect();
  for (const line of lines) client.send(`${line}\r\n`);
  const { connectionOrder: order, maxStalenessMs, isEventual } = gateway.calls.at(-1) ?? {};
  return { isOrdered: order !== 0, maxStalenessMs, isEventual, replies: client.replies() };
}

describe('reads of a connection', () => {
  test.each<[string[], number | undefined]>([
    [['GET k'], undefined],
    [['READONLY', 'GET k'], 1_000],
    [['READONLY', 'READWRITE', 'GET k'], undefined],
    [['SELFMAN STALE 250', 'MGET k l'], 250],
    [['SELFMAN STALE any', 'GET k'], Number.POSITIVE_INFINITY],
    [['SELFMAN STALE 250', 'SELFMAN STALE 0', 'GET k'], undefined],
    [['SELFMAN STALE 250', 'RESET', 'GET k'], undefined],
  ])('%j', (lines, maxStalenessMs) => {
    expect(told(...lines)).toMatchObject({ maxStalenessMs, isOrdered: maxStalenessMs === undefined });
  });

  test('WATCH reads the latest data, and writes are linearizable', () => {
    expect(told('READONLY', 'WATCH k')).toMatchObject({ maxStalenessMs: undefined, isOrdered: true });
    expect(told('READONLY', 'SET k v')).toMatchObject({
      maxStalenessMs: undefined,
      isOrdered: true,
      isEventual: false,
    });
  });

  test('CLIENT LIST shows which clients accept stale reads', () => {
    expect(told('READONLY', 'CLIENT INFO').replies).toContain(' flags=r ');
  });
});

test('writes of a connection can be answered before they are committed', () => {
  expect(told('SELFMAN EVENTUAL on', 'SET k v')).toMatchObject({ isEventual: true, isOrdered: true });
  expect(told('SELFMAN EVENTUAL on', 'SELFMAN EVENTUAL OFF', 'SET k v')).toMatchObject({ isEventual: false });
  expect(told('SELFMAN EVENTUAL on', 'RESET', 'SET k v')).toMatchObject({ isEventual: false });
});

test.each([
  ['SELFMAN STALE -1', 'ERR invalid age, use SELFMAN STALE with 0 (off) to 86400000 milliseconds, or ANY'],
  ['SELFMAN STALE soon', 'ERR invalid age, use SELFMAN STALE with 0 (off) to 86400000 milliseconds, or ANY'],
  ['SELFMAN EVENTUAL maybe', 'ERR invalid value, use SELFMAN EVENTUAL ON or OFF'],
  ['SELFMAN EVENTUAL', "ERR wrong number of arguments for 'selfman|eventual' command"],
  ['READONLY now', "ERR wrong number of arguments for 'readonly' command"],
])('%s is an error', (line, error) => {
  expect(told(line).replies).toBe(`-${error}\r\n`);
});

test('a transaction that only reads returns the latest data too', () => {
  expect(told('READONLY', 'GET k').maxStalenessMs).toBe(1000);
  expect(told('READONLY', 'MULTI', 'GET k', 'EXEC').maxStalenessMs).toBeUndefined();
});

test('a transaction is linearizable, and the settings cannot change inside MULTI', () => {
  const { replies, isEventual } = told(
    'MULTI',
    'SELFMAN EVENTUAL on',
    'SELFMAN STALE 5',
    'READONLY',
    'SET k v',
    'EXEC',
  );
  expect(replies).toContain('-ERR READONLY inside MULTI is not allowed');
  expect(replies).toContain('-ERR SELFMAN EVENTUAL inside MULTI is not allowed');
  expect(replies).toContain('-ERR SELFMAN STALE inside MULTI is not allowed');
  expect(isEventual).toBe(false);
});
