import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { LoggedState, startMs } from '../../../test/fixtures/store/loggedState.ts';
import { bytesOfText, fullRange, levelFor } from '../../foundation/base/index.ts';
import { middle } from '../../store/state/collections/listEdits.ts';
import { ChangeLog, makeState, stagingKeyOf } from '../../store/state/index.ts';
import { frameOfChunk } from './frames.ts';
import { appendStagedRows, keysPathOf, readStoreFiles, writeCounts } from './storeFiles.ts';
import { replayStore } from './storeReplay.ts';

const long = 'x'.repeat(40_000);
const idle = {};
const put = (key: string, value: string) => ({
  kind: 'put',
  key,
  value: bytesOfText(value),
  when: { kind: 'always' },
  expiry: { kind: 'never' },
  returnPrevious: false,
});
const edit = (key: string, does: object) => ({ kind: 'collectionEdit', key, of: 'list', does });
const push = (key: string, ...texts: string[]) =>
  edit(key, { kind: 'push', values: texts.map(bytesOfText), atEnd: true, whenPresent: false });

/** Returns a function that replays the first commands, each of which has a millisecond of its own, on a base backup. */
async function recorded(commands: readonly object[], prepare = async (_cell: LoggedState, _base: string) => {}) {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-replay-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  const changeLog = new ChangeLog();
  const cell = new LoggedState(undefined, { make: (options) => makeState({ ...options, changeLog }) }).raise(
    levelFor.changeLog,
  );
  for (const command of [push('list', 'a', long, long), put('kept', '1'), put('changed', '1')]) cell.run(command);

  const base = join(folder, 'base');
  const lines = [
    { key: 'changed', value: '1' },
    { key: 'kept', value: '1' },
    { key: 'list', list: ['a', long, long], at: 0 },
  ];
  mkdirSync(base);
  writeFileSync(keysPathOf(base, 0), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  writeFileSync(join(base, 'lists-1.jsonl'), `${JSON.stringify([{ key: 'list', first: middle }])}\n`);
  await writeCounts(base, [lines.length]);
  await prepare(cell, base);

  const origin = [{ ...fullRange, index: cell.index, version: cell.state.version, closedVersion: 0 }];
  const pieces = [join(folder, 'piece')];
  changeLog.receiver = (chunk) => writeFileSync(pieces[0], frameOfChunk(chunk));
  for (const command of commands) {
    cell.timeMs++;
    if (command === idle) cell.apply([]);
    else expect(cell.run(typeof command === 'function' ? command() : command).kind).not.toBe('error');
  }
  changeLog.flush();

  return async (count: number, partitionBytes?: number, selects = (_key: string) => true) => {
    const target = mkdtempSync(join(folder, 'result'));
    await replayStore(
      { base, origin, pieces, atMs: startMs + count, target, beforeWrite: async () => {}, selects },
      partitionBytes,
    );

    const found = {};
    for await (const row of readStoreFiles(target))
      found[row.key] =
        row.value?.toString() ?? (found[row.key] ?? '') + row.elements.map(({ value }) => value.toString()[0]).join('');
    return found;
  };
}

test.each([undefined, 10])(
  'a large list is changed and renamed, with %s bytes of changes in memory',
  async (partitionBytes) => {
    const replay = await recorded([
      put('changed', '2'),
      edit('list', { kind: 'pop', count: 1, atEnd: false }),
      { kind: 'rename', key: 'list', to: 'renamed', whenAbsent: false },
      push('renamed', 'b'),
      push('list', 'c'),
      { kind: 'clear' },
      put('kept', '3'),
    ]);

    expect(await replay(0, partitionBytes)).toEqual({ changed: '1', kept: '1', list: 'axx' });
    expect(await replay(2, partitionBytes)).toEqual({ changed: '2', kept: '1', list: 'xx' });
    expect(await replay(5, partitionBytes)).toEqual({ changed: '2', kept: '1', list: 'c', renamed: 'xxb' });
    expect(await replay(5, partitionBytes, (key) => key === 'renamed')).toEqual({ renamed: 'xxb' });
    expect(await replay(7, partitionBytes)).toEqual({ kept: '3' });
  },
);

test('a collection is whole until it expires, also if its cell is idle', async () => {
  const expiry = { kind: 'after', afterMs: 3 };
  const replay = await recorded([{ kind: 'setExpiry', key: 'list', expiry, when: 'always' }, idle, idle, idle, idle]);

  expect(await replay(3)).toEqual({ changed: '1', kept: '1', list: 'axx' });
  expect(await replay(4)).toEqual({ changed: '1', kept: '1' });
});

test('a copy has the rows that were staged before the base backup', async () => {
  const key = stagingKeyOf('copy');
  let stored = { item: undefined, rows: [] };

  const replay = await recorded(
    [
      () => ({ kind: 'stageRows', key, rows: stored.rows.slice(1), isFirst: false }),
      () => ({ kind: 'adoptRows', key, to: 'copy', item: stored.item }),
    ],
    async (cell, base) => {
      stored = cell.run({ kind: 'readStored', key: 'list', from: '', isDown: false, rowsMax: 9 });
      const rows = stored.rows.slice(0, 1);
      cell.run({ kind: 'stageRows', key, rows, isFirst: true });
      await appendStagedRows(base, 0, { kind: 'stagedRows', key, rows });
    },
  );

  expect(await replay(1)).toEqual({ changed: '1', kept: '1', list: 'axx' });
  expect(await replay(2)).toEqual({ changed: '1', kept: '1', list: 'axx', copy: 'axx' });
});
