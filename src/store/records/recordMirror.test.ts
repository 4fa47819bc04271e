import { expect, test } from 'vitest';
import { LoggedState } from '../../../test/fixtures/store/loggedState.ts';
import { Random, reservedFrom } from '../../foundation/base/index.ts';
import { type Answer, isRead } from '../command/index.ts';
import { pageRowsMax } from './limits.ts';
import { putOf, RecordClient } from './recordClient.ts';
import { type Mirrored, RecordMirror } from './recordMirror.ts';
import { systemRecords } from './systemRecords.ts';

const { challenges: family, deployKey } = systemRecords;

/** One store. `before` runs before each call, and fails it by returning false. */
function rig() {
  const store = new LoggedState(undefined, { range: { from: reservedFrom, to: undefined } });
  const seen = { rows: 0, before: (): unknown => undefined };
  const records: RecordClient = new RecordClient(({ command, tag }) => {
    if (seen.before() === false) return records.onReply({ kind: 'refused', tag, reason: 'timeout' });
    const answer = (isRead(command) ? store.read(command) : store.run(command)) as Answer;
    seen.rows += answer.kind === 'rows' ? answer.rows.length : answer.kind === 'changes' ? answer.changes.length : 0;
    records.onReply({ kind: 'done', tag, answer });
  });
  const mirror = new RecordMirror(records, family);
  return {
    store,
    seen,
    records,
    mirror,
    put: (id: string, value: string) => store.run(putOf(family.at(id), value)),
    forget: () => store.state.history.forget(store.index),
    read: () => entriesOf((done) => mirror.read(done)),
    list: () => entriesOf((done) => records.list(family, done)),
  };
}

function entriesOf(read: (done: (rows: Mirrored<string> | undefined) => void) => void) {
  let found: Mirrored<string> | undefined;
  read((rows) => (found = rows));
  return found && [...found];
}

test('a read returns the same as a read of the whole range, after any writes', () => {
  const { store, put, forget, read, list } = rig();
  const random = new Random(1);
  for (let i = 0; i < 400; i++) {
    const record = family.at(`k${random.below(12)}`);
    random.pick([
      () => put(`k${random.below(12)}`, `v${i}`),
      () => store.run({ ...putOf(record, `v${i}`), expiry: { kind: 'after', afterMs: 5 } }),
      () => store.run({ kind: 'delete', keys: [record.key] }),
      () => store.run(putOf(deployKey, `v${i}`)),
      () => random.chance(0.1) && forget(),
    ])();
    store.timeMs++;
    store.apply([]);
    if (random.chance(0.3)) expect(read()).toEqual(list());
  }
});

test('later reads fetch only the changes, also more than one page of them', () => {
  const { seen, put, read } = rig();
  put('first', 'a');
  read();
  for (let i = 0; i <= pageRowsMax; i++) put(`k${i}`, 'b');
  seen.rows = 0;
  expect(read()).toHaveLength(pageRowsMax + 2);
  read();
  expect(seen.rows).toBe(pageRowsMax + 1);
});

test('a read fails without the store, and the next one fetches the whole range', () => {
  const { seen, put, read } = rig();
  put('a', 'a');
  read();
  seen.before = () => false;
  expect(read()).toBeUndefined();
  Object.assign(seen, { rows: 0, before: () => undefined });
  expect([read()?.length, seen.rows]).toEqual([1, 1]);
});

test('a read succeeds while other writes keep displacing the history', () => {
  const { seen, put, forget, read } = rig();
  seen.before = () => [put('a', 'a'), forget()];
  expect([read()?.length, read()?.length]).toEqual([1, 1]);
});

test('of two mirrors that are read together, the second is not older than the first', () => {
  const { store, put, mirror } = rig();
  const late: (() => void)[] = [];
  const slow: RecordClient = new RecordClient(({ command, tag }) => {
    late.push(() => slow.onReply({ kind: 'done', tag, answer: store.read(command) as Answer }));
  });
  let values: unknown;
  new RecordMirror(slow, deployKey).readWith(mirror, (found) => {
    values = [found?.[0].get('')?.value, found?.[1].get('a')?.value];
  });
  put('a', 'first');
  store.run(putOf(deployKey, 'second'));
  for (const answer of late) answer();
  expect(values).toEqual(['second', 'first']);
});

test('a mirror that was not read during an outage does not keep writes that the recovery has lost', () => {
  const before = rig();
  const after = rig();
  let store: LoggedState | undefined = before.store;
  const records: RecordClient = new RecordClient(({ command, tag }) => {
    if (store === undefined) records.onReply({ kind: 'refused', tag, reason: 'timeout' });
    else records.onReply({ kind: 'done', tag, answer: store.read(command) as Answer });
  });
  const first = new RecordMirror(records, deployKey);
  const second = new RecordMirror(records, family);
  before.put('lost', 'a');
  second.read(() => undefined);
  store = undefined;
  // A loop ends its pass at the first read that fails.
  first.read(() => undefined);
  // The recovered log has other entries at the same positions.
  for (const id of ['new', 'newer']) after.put(id, 'b');
  store = after.store;
  expect(entriesOf((done) => second.read(done))).toEqual(after.list());
});
