import { expect, test } from 'vitest';
import { edit, elementRows, membersOf, rename } from '../../../../test/fixtures/store/collectionCommands.ts';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { type Key, levelFor, Random } from '../../../foundation/base/index.ts';
import type { SimpleCommand } from '../../command/index.ts';
import { displacedKeysMax, rehomedBytesMin } from '../limits.ts';
import { homePrefix } from '../stateRanges.ts';

const keys = ['a', 'b', 'c', 'x', 'y', 'z'];

/** Makes a hash so large that it is renamed without a copy. */
function addLarge(key: Key, name: Key): SimpleCommand {
  const elements = [{ name, value: new Uint8Array(rehomedBytesMin) }];
  return edit(key, 'hash', { kind: 'add', elements, whenAbsent: false });
}

/** A random command on these keys, which is applied to the model. */
function nextCommand(random: Random, among: readonly Key[], model: Map<Key, Key[]>): SimpleCommand {
  const key = random.pick(among);
  const names = model.get(key) ?? [];
  model.delete(key);
  if (random.chance(0.1)) return { kind: 'delete', keys: [key] };

  if (names.length === 0 || random.chance(0.2)) {
    const name = random.hex(8);
    model.set(key, [...names, name].sort());
    return addLarge(key, name);
  }

  const to = random.pick(among);
  model.set(to, names);
  return rename(key, to);
}

test.each([1, 2, 3])('renamed collections stay whole across votes, restarts, splits and merges, seed %i', (seed) => {
  const random = new Random(seed);
  const model = new Map<Key, Key[]>();
  const exercise = (one: LoggedState, among: readonly Key[]): void => {
    for (let i = 0; i < 12; i++) {
      const command = nextCommand(random, among, model);
      if (random.chance(0.2)) one.prepare([command])(true);
      else one.run(command);
      if (random.chance(0.1)) one.restart();
    }
    for (const key of among) expect(membersOf(one, key, 'hash')).toEqual(model.get(key) ?? []);
  };

  const cell = new LoggedState().raise(levelFor.largeCollections);
  for (const name of ['2', '3', '4']) {
    exercise(cell, keys);
    cell.split(name, 'm');
    cell.checkpoint();

    const upper = new LoggedState(cell.storage, { cell: name, range: { from: 'm', to: undefined }, index: cell.index });
    upper.sequence = 1_000 * Number(name);
    exercise(cell, keys.slice(0, 3));
    exercise(upper, keys.slice(3));
    cell.absorb(upper);
  }

  expect(elementRows(cell)).toHaveLength([...model.values()].flat().length);
});

test('a cell releases the homes of keys that no longer exist', () => {
  const cell = new LoggedState().raise(levelFor.largeCollections);
  const last = displacedKeysMax + 10;
  cell.run(addLarge('k0', 'field'));
  cell.apply(
    Array.from({ length: last }, (_, i) => ({ sequence: cell.sequence++, command: rename(`k${i}`, `k${i + 1}`) })),
  );
  cell.restart();

  expect(membersOf(cell, `k${last}`, 'hash')).toEqual(['field']);
  expect([...cell.storage.rows.entries(homePrefix('1'), `${homePrefix('1')}z`)].length).toBeLessThan(20);
});

test('a cell reports between which keys a split would copy a collection', () => {
  const cell = new LoggedState().raise(levelFor.largeCollections);
  cell.run(addLarge('x', 'field'));
  cell.run(rename('x', 'b'));
  expect(cell.state.displacements()).toEqual([{ from: 'b', to: 'x\0', bytes: cell.state.size.bytes - 1 }]);

  cell.run({ kind: 'delete', keys: ['b'] });
  expect(cell.state.displacements()).toEqual([]);
});
