import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { anyCollectionCommand } from '../../../test/fixtures/store/anyCollectionCommand.ts';
import { anyCommand } from '../../../test/fixtures/store/anyCommand.ts';
import { mayMove, momentOf } from '../../../test/fixtures/store/expiryModel.ts';
import { LoggedState, startMs } from '../../../test/fixtures/store/loggedState.ts';
import { emptyBytes, textOfBytes } from '../../foundation/base/index.ts';
import type { Answer, Command, Expiry, SimpleCommand } from '../command/index.ts';

type Only<K extends SimpleCommand['kind']> = SimpleCommand & { readonly kind: K };

interface Held {
  readonly kind: 'plain' | 'set' | 'hash';
  /** Names and values. Empty for a plain value. */
  readonly elements: Map<string, string>;
  readonly expiresAtMs: number;
}

const other = 'error wrongType';

/** The simplest model of collections: maps. It does not predict random choices. */
class Model {
  readonly held = new Map<string, Held>();
  nowMs = startMs;

  run(command: SimpleCommand): string | undefined {
    this.#expire();
    const answer = this.#answer(command);
    this.#expire();
    return answer;
  }

  #expire(): void {
    for (const [key, { expiresAtMs, kind, elements }] of this.held) {
      if (expiresAtMs <= this.nowMs || (kind !== 'plain' && elements.size === 0)) this.held.delete(key);
    }
  }

  #answer(command: SimpleCommand): string | undefined {
    switch (command.kind) {
      case 'collectionEdit':
        return this.#edit(command);
      case 'collectionRead':
        return this.#read(command);
      case 'typeOf':
        return `type ${this.held.get(command.key)?.kind}`;
      case 'combine': {
        const names = this.#combined(command.keys, command.how);
        return names === undefined ? other : `elements ${told(new Map(names.map((name) => [name, ''])))}`;
      }
      case 'combineInto': {
        const names = this.#combined(command.keys, command.how);
        if (names === undefined) return other;
        const elements = new Map(names.map((name) => [name, '']));
        this.held.set(command.to, { kind: 'set', elements, expiresAtMs: Infinity });
        return `integer ${names.length}`;
      }
      case 'moveMember':
        return this.#move(command);
      case 'copy': {
        const item = this.held.get(command.key);
        if (item === undefined || command.key === command.to) return 'integer 0';
        if (!command.replaces && this.held.has(command.to)) return 'integer 0';
        this.held.set(command.to, { ...item, elements: new Map(item.elements) });
        return 'integer 1';
      }
      case 'delete':
        return `integer ${command.keys.filter((key) => this.held.delete(key)).length}`;
      case 'rename':
        return this.#rename(command);
      case 'setExpiry':
        return this.#setExpiry(command);
      default:
        throw new Error(`the model does not know ${command.kind}`);
    }
  }

  #edit({ key, of, does }: Only<'collectionEdit'>): string | undefined {
    const item = this.held.get(key) ?? { kind: of, elements: new Map<string, string>(), expiresAtMs: Infinity };
    if (item.kind !== of) return other;
    this.held.set(key, item as Held);
    const { elements } = item;
    if (does.kind === 'add') {
      let added = 0;
      for (const { name, value } of does.elements) {
        if (!elements.has(name)) added++;
        if (!elements.has(name) || !does.whenAbsent) elements.set(name, textOfBytes(value));
      }
      return `integer ${added}`;
    }
    if (does.kind === 'remove') return `integer ${does.names.filter((name) => elements.delete(name)).length}`;
    if (does.kind === 'increment') {
      const before = elements.get(does.name) ?? '0';
      if (!/^-?\d+$/.test(before)) return 'error notAnInteger';
      elements.set(does.name, String(Number(before) + Number(does.by)));
      return `integer ${elements.get(does.name)}`;
    }
    return undefined;
  }

  #read({ key, of, at }: Only<'collectionRead'>): string | undefined {
    const item = this.held.get(key);
    if (item !== undefined && item.kind !== of) return other;
    const elements = item?.elements ?? new Map<string, string>();
    switch (at.kind) {
      case 'size':
        return `integer ${elements.size}`;
      case 'holds':
        return `flags ${at.names.map((name) => elements.has(name))}`;
      case 'values':
        return `many ${at.names.map((name) => elements.get(name) ?? 'missing')}`;
      case 'elements':
        return `elements ${told(elements)}`;
      default:
        return undefined;
    }
  }

  #combined(keys: readonly string[], how: Only<'combine'>['how']): string[] | undefined {
    const sets = keys.map((key) => this.held.get(key));
    if (sets.some((item) => item !== undefined && item.kind !== 'set')) return undefined;
    const [first, ...others] = sets.map((item) => new Set(item?.elements.keys()));
    if (how === 'union') return [...new Set([first!, ...others].flatMap((one) => [...one]))];
    return [...first!].filter((name) =>
      how === 'intersection' ? others.every((one) => one.has(name)) : !others.some((one) => one.has(name)),
    );
  }

  #move({ key, to, member }: Only<'moveMember'>): string {
    const from = this.held.get(key);
    const target = this.held.get(to);
    if (from === undefined) return 'integer 0';
    if (from.kind !== 'set' || (target !== undefined && target.kind !== 'set')) return other;
    if (!from.elements.has(member)) return 'integer 0';
    if (key === to) return 'integer 1';
    from.elements.delete(member);
    if (target === undefined) {
      this.held.set(to, { kind: 'set', elements: new Map([[member, '']]), expiresAtMs: Infinity });
    } else target.elements.set(member, '');
    return 'integer 1';
  }

  #rename({ key, to, whenAbsent }: Only<'rename'>): string {
    const item = this.held.get(key);
    if (item === undefined) return 'missing';
    if (whenAbsent && this.held.has(to)) return 'notDone';
    this.held.delete(key);
    this.held.set(to, item);
    return 'ok';
  }

  #setExpiry({ key, expiry, when }: Only<'setExpiry'>): string {
    const item = this.held.get(key);
    if (item === undefined) return 'integer 0';
    const old = item.expiresAtMs;
    const next = this.#moment(expiry, old);
    const holds = mayMove(when, old, next);
    if (holds) this.held.set(key, { ...item, expiresAtMs: next });
    return `integer ${holds ? 1 : 0}`;
  }

  #moment(expiry: Expiry, old: number): number {
    return momentOf(expiry, this.nowMs, old);
  }

  /** Any random choice is valid if the element existed. Removed elements are removed from the model too. */
  believe(command: SimpleCommand, answer: Answer): void {
    if (answer.kind !== 'elements') return;
    const isTaken = command.kind === 'collectionEdit' && command.does.kind === 'takeRandom';
    if (!isTaken && !(command.kind === 'collectionRead' && command.at.kind === 'random')) return;
    const elements = this.held.get(command.key)?.elements ?? new Map<string, string>();
    const names = answer.elements.map(({ name }) => name);
    for (const { name, value } of answer.elements) expect(elements.get(name)).toBe(textOfBytes(value));
    const repeats = command.kind === 'collectionRead' && command.at.kind === 'random' && command.at.repeats;
    const wanted =
      command.kind === 'collectionRead'
        ? (command.at as { count: number }).count
        : (command.does as { count: number }).count;
    if (repeats) expect(names.length).toBe(elements.size === 0 ? 0 : wanted);
    else expect([new Set(names).size, names.length]).toEqual(Array(2).fill(Math.min(wanted, elements.size)));
    if (isTaken) for (const name of names) elements.delete(name);
    this.#expire();
  }
}

function told(elements: ReadonlyMap<string, string>): string {
  return [...elements]
    .map(([name, value]) => `${name}=${value}`)
    .sort()
    .join();
}

/** An answer in the form of the model. */
function toldOf(answer: Answer): string {
  switch (answer.kind) {
    case 'ok':
    case 'notDone':
    case 'missing':
      return answer.kind;
    case 'integer':
      return `integer ${answer.value}`;
    case 'flags':
      return `flags ${answer.flags}`;
    case 'many':
      return `many ${answer.answers.map((one) => (one.kind === 'value' ? textOfBytes(one.value) : one.kind))}`;
    case 'elements':
      return `elements ${told(new Map(answer.elements.map(({ name, value }) => [name, textOfBytes(value)])))}`;
    case 'type':
      return `type ${answer.type}`;
    case 'error':
      return `error ${answer.problem}`;
    default:
      throw new Error(`nobody asked for ${answer.kind}`);
  }
}

const known = ['delete', 'rename', 'setExpiry'];
const anyStep = fc.record({
  passMs: fc.nat(20),
  command: fc.oneof(
    { weight: 4, arbitrary: anyCollectionCommand },
    anyCommand.filter(({ kind }) => known.includes(kind)),
  ),
  isSaved: fc.boolean(),
});

test('every command for collections has the same effect as on maps, whether rows are in memory or on disk', async () => {
  await fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 40 }), (steps) => {
      const state = new LoggedState();
      const model = new Model();
      for (const { passMs, command, isSaved } of steps) {
        state.timeMs += passMs;
        model.nowMs += passMs;
        const expected = model.run(command as SimpleCommand);
        const answer = state.run(command as Command);
        if (expected === undefined) model.believe(command as SimpleCommand, answer);
        else expect(toldOf(answer)).toBe(expected);
        state.apply([]);
        if (isSaved) state.checkpoint();
        model.run({ kind: 'delete', keys: [] });
        expect(state.state.size.keys).toBe(model.held.size);
      }
      state.run({ kind: 'delete', keys: [...model.held.keys()] });
      expect(state.state.size).toEqual({ keys: 0, bytes: 0 });
      state.checkpoint();
      const left = [...state.storage.rows.entries('p', 'q')].map(([row]) => row);
      expect(left).toEqual([]);
    }),
    { numRuns: 500 },
  );
});

test('a set says how many members are left, and is gone with the last one', () => {
  const cell = new LoggedState();
  const members = ['a', 'b', 'c'];
  const elements = members.map((name) => ({ name, value: emptyBytes }));
  const edit = (does: Only<'collectionEdit'>['does']) =>
    cell.run({ kind: 'collectionEdit', key: 's', of: 'set', does });
  edit({ kind: 'add', elements, whenAbsent: false });
  for (const [at, name] of members.entries()) {
    edit({ kind: 'remove', names: [name] });
    const size = cell.read({ kind: 'collectionRead', key: 's', of: 'set', at: { kind: 'size' } }, 0);
    expect(size).toEqual({ kind: 'integer', value: members.length - 1 - at });
  }
  expect(cell.state.size.keys).toBe(0);
});

test('random choices do not depend on how the rows are read', () => {
  const cell = new LoggedState();
  const elements = Array.from({ length: 1000 }, (_, i) => ({ name: `member ${i}`, value: emptyBytes }));
  cell.run({ kind: 'collectionEdit', key: 's', of: 'set', does: { kind: 'add', elements, whenAbsent: false } });
  const drawn = (count: number, seed: number): readonly string[] => {
    const found = cell.read({
      kind: 'collectionRead',
      key: 's',
      of: 'set',
      at: { kind: 'random', count, repeats: false, seed },
    });
    return typeof found !== 'string' && found.kind === 'elements' ? found.elements.map(({ name }) => name) : [];
  };
  for (let seed = 1; seed <= 50; seed++) expect(drawn(100, seed).slice(0, 5)).toEqual(drawn(5, seed));
});
