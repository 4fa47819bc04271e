import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { anyFieldCommand, forgedName } from '../../../../test/fixtures/store/anyFieldCommand.ts';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { bytesOfText, levelFor, textOfBytes } from '../../../foundation/base/index.ts';
import { elementPrefix, fieldsOfRows } from '../../command/index.ts';
import { nameOfRow } from '../collections/namedRows.ts';
import { purgedFieldsMax } from '../limits.ts';
import { isAmongExpiryRows } from './expiryRows.ts';

const newState = () => new LoggedState().raise(levelFor.fieldExpiries);
const read = (key, at) => ({ kind: 'collectionRead', key, of: 'hash', at });
const put = (names, afterMs) => ({
  kind: 'putFields',
  key: 'a',
  fields: names.map((name) => ({ name, value: bytesOfText('v') })),
  expiry: afterMs === undefined ? { kind: 'never' } : { kind: 'after', afterMs },
  when: 'always',
});

/** Hashes as maps, from which expired fields vanish at once. */
class Model {
  hashes = { a: new Map(), b: new Map() };

  pass(nowMs) {
    this.nowMs = nowMs;
    for (const hash of Object.values(this.hashes))
      for (const [name, { atMs }] of hash) if (atMs <= nowMs) hash.delete(name);
  }

  execute({ kind, key, to, names, fields, expiry, when, does }) {
    const hash = this.hashes[key];
    const timeOf = (name) => hash.get(name)?.atMs ?? Infinity;
    const next = (name) => ({ never: Infinity, keep: timeOf(name), after: this.nowMs + expiry.afterMs })[expiry.kind];
    const write = (name, value, atMs) => (atMs > this.nowMs ? hash.set(name, { value, atMs }) : hash.delete(name));
    const holds = (old, atMs) =>
      ({ always: true, absent: old === Infinity, present: old < Infinity, later: atMs > old, earlier: atMs < old })[
        when
      ];

    if (
      kind === 'putFields' &&
      (when === 'always' || fields.every(({ name }) => hash.has(name) === (when === 'allPresent')))
    )
      for (const { name, value } of fields) write(name, textOfBytes(value), next(name));

    if (kind === 'expireFields' || kind === 'getAndExpireFields')
      for (const name of names)
        if (hash.has(name) && (when === undefined || holds(timeOf(name), next(name))))
          write(name, hash.get(name).value, next(name));

    for (const { name, value } of does?.elements ?? [])
      if (!does.whenAbsent || !hash.has(name)) write(name, textOfBytes(value), Infinity);
    for (const name of does?.names ?? []) hash.delete(name);
    if (does?.kind === 'increment' && !hash.has(does.name)) write(does.name, '0', Infinity);
    if (kind === 'copy' && hash.size > 0) this.hashes[to] = new Map(hash);
  }
}

function expectEqual(state, key, expected) {
  const { rows = [] } = state.run({ kind: 'contents', key });
  const found = fieldsOfRows(rows).map(({ name, value, expiresAtMs = Infinity }) => [
    nameOfRow(name),
    { value: textOfBytes(value), atMs: expiresAtMs },
  ]);

  expect(new Map(found)).toEqual(expected);
  expect(state.read(read(key, { kind: 'size' })).value).toBe(expected.size);
  expect(state.read({ kind: 'exists', keys: [key] }).value).toBe(Number(expected.size > 0));

  for (const at of [{ kind: 'elements' }, { kind: 'page', from: 0, rowsMax: 9 }, { kind: 'random', count: 9, seed: 1 }])
    expect(
      state
        .read(read(key, at))
        .elements.map(({ name }) => name)
        .sort(),
    ).toEqual([...expected.keys()].sort());
}

test('COL-7, COL-8: any commands leave the fields of a model, whenever the purge comes', async () => {
  const anyStep = fc.record({
    command: anyFieldCommand,
    laterMs: fc.constantFrom(0, 0, 3, 10, 60),
    how: fc.constantFrom('alone', 'alone', 'alone', 'voted', 'aborted', 'restart'),
  });

  const property = fc.property(fc.array(anyStep, { minLength: 20, maxLength: 40 }), (steps) => {
    const state = newState();
    const model = new Model();

    for (const { command, laterMs, how } of steps) {
      state.timeMs += laterMs;
      model.pass(state.timeMs);

      if (how === 'voted' || how === 'aborted') state.prepare([command])(how === 'voted');
      else state.run(command);

      if (how !== 'aborted') model.execute(command);
      if (how === 'restart') state.restart();
      for (const [key, hash] of Object.entries(model.hashes)) expectEqual(state, key, hash);
    }

    state.run({ kind: 'delete', keys: ['a', 'b'] });
    state.checkpoint();
    expect([state.state.size, state.state.nextExpiryMs()]).toEqual([{ keys: 0, bytes: 0 }, undefined]);
    expect([...state.storage.rows.entries()].filter(([row]) => row.startsWith(elementPrefix))).toEqual([]);
  });

  expect(isAmongExpiryRows(forgedName)).toBe(true);
  await fc.assert(property, {
    seed: Number(process.env.SELFMAN_SEED ?? 1),
    numRuns: Number(process.env.SELFMAN_RUNS ?? 40),
  });
});

test('a read waits for log time if a field has expired by its own clock', () => {
  const state = newState();
  state.run(put(['lasting']));
  state.run(put(['brief'], 10));

  const answers = [{ kind: 'size' }, { kind: 'holds', names: ['brief'] }, { kind: 'holds', names: ['lasting'] }].map(
    (at) => state.read(read('a', at), state.timeMs + 10),
  );
  expect(answers).toEqual(['needs time', 'needs time', { kind: 'flags', flags: [true] }]);
});

test('each entry removes a limited number of fields, until only the lasting ones take space', () => {
  const state = newState();
  state.run(put(['lasting']));
  const before = state.state.size.bytes;
  state.run(
    put(
      Array.from({ length: 2.5 * purgedFieldsMax }, (_, i) => `f${i}`),
      10,
    ),
  );

  state.timeMs = state.state.nextExpiryMs();
  let entries = 0;
  for (; state.state.nextExpiryMs() !== undefined; entries++) {
    expect(state.run(read('a', { kind: 'size' })).value).toBe(1);
  }

  expect(entries).toBe(3);
  expect(state.state.size.bytes - before).toBeLessThan(8);
});

test('a hash keeps its expired fields while a transaction has locked it', () => {
  const state = newState();
  state.run(put(['brief'], 10));
  const settle = state.prepare([put(['lasting'])]);

  state.timeMs += 1_000;
  state.run({ kind: 'get', key: 'other' });
  settle(true);

  expectEqual(state, 'a', new Map([['lasting', { value: 'v', atMs: Infinity }]]));
});

test('UP-3: a cell below the feature level lets the command wait', () => {
  const state = new LoggedState().raise(levelFor.fieldExpiries - 1);
  expect(state.apply([{ sequence: state.sequence++, command: put(['a'], 10) }])).toEqual([{ kind: 'locked' }]);
});
