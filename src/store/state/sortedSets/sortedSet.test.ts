import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { anySortedEdit, anySortedQuery } from '../../../../test/fixtures/store/anySortedCommand.ts';
import { scoring } from '../../../../test/fixtures/store/collectionCommands.ts';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { levelFor, Random } from '../../../foundation/base/index.ts';
import {
  type Answer,
  type CollectionQuery,
  type Edit,
  type Selection,
  type Span,
  scoreOf,
} from '../../command/index.ts';
import { inlineNameBytesMax } from '../limits.ts';

interface Member {
  readonly name: string;
  readonly score: number;
}

/** The simplest model of a sorted set: a map that is sorted for each read. */
class Model {
  readonly scores = new Map<string, number>();

  edit(does: Edit): string {
    switch (does.kind) {
      case 'score':
        return this.#score(does);
      case 'remove':
        return String(does.names.filter((name) => this.scores.delete(name)).length);
      case 'removeIn': {
        const gone = this.#within(does.span, false);
        for (const { name } of gone) this.scores.delete(name);
        return String(gone.length);
      }
      case 'pop': {
        const all = this.#ordered();
        const taken = (does.atEnd ? all.reverse() : all).slice(0, does.count);
        for (const { name } of taken) this.scores.delete(name);
        return told(taken);
      }
      default:
        throw new Error(`${does.kind} is not about sorted sets`);
    }
  }

  read(at: CollectionQuery): string {
    switch (at.kind) {
      case 'size':
        return String(this.scores.size);
      case 'elements':
        return told(this.#ordered());
      case 'values':
        return at.names.map((name) => String(this.scores.get(name))).join();
      case 'selected':
        return told(this.#selected(at.selection));
      case 'countIn':
        return String(this.#within(at.span, false).length);
      case 'rank': {
        const all = at.isDown ? this.#ordered().reverse() : this.#ordered();
        const rank = all.findIndex(({ name }) => name === at.name);
        return rank < 0 ? 'missing' : `${rank}: ${all[rank]!.score}`;
      }
      default:
        throw new Error(`${at.kind} is not about sorted sets`);
    }
  }

  #score({ members, when, than, increments, countsChanged }: Edit & { readonly kind: 'score' }): string {
    let counted = 0;
    for (const { name, score: given } of members) {
      const old = this.scores.get(name);
      const score = increments ? (old ?? 0) + given : given;
      if (Number.isNaN(score)) return 'notANumber';
      const isFirst = old === undefined;
      const isLeft =
        (isFirst && when === 'present') ||
        (!isFirst &&
          (when === 'absent' || (than === 'greater' && !(score > old)) || (than === 'less' && !(score < old))));
      if (!isLeft) this.scores.set(name, score === 0 ? 0 : score);
      if (increments) return isLeft ? 'missing' : `score ${score === 0 ? 0 : score}`;
      if (!isLeft && (isFirst || (countsChanged && old !== score))) counted++;
    }
    return String(counted);
  }

  #selected({ span, isDown, skip, countMax = Number.POSITIVE_INFINITY }: Selection): Member[] {
    return this.#within(span, isDown).slice(skip, skip + countMax);
  }

  #within(span: Span, isDown: boolean): Member[] {
    const all = isDown ? this.#ordered().reverse() : this.#ordered();
    if (span.kind === 'places') {
      const [from, to] = [span.first, span.last].map((at) => (at < 0 ? all.length + at : at)) as [number, number];
      return to < 0 ? [] : all.slice(Math.max(0, from), to + 1);
    }
    return all.filter(({ name, score }) => isBetween(span, span.kind === 'names' ? name : score));
  }

  #ordered(): Member[] {
    const members = [...this.scores].map(([name, score]) => ({ name, score }));
    return members.sort((a, b) => a.score - b.score || (a.name < b.name ? -1 : 1));
  }
}

function isBetween(
  { from, withoutFrom, to, withoutTo }: Exclude<Span, { kind: 'places' }>,
  one: string | number,
): boolean {
  if (from !== undefined && (one < from || (withoutFrom && one === from))) return false;
  return to === undefined || (one <= to && !(withoutTo && one === to));
}

function told(members: readonly Member[]): string {
  return members.map(({ name, score }) => `${name}=${score}`).join();
}

function toldOf(answer: Answer | string): string {
  if (typeof answer === 'string') return answer;
  switch (answer.kind) {
    case 'integer':
      return String(answer.value);
    case 'score':
      return `score ${answer.score}`;
    case 'rank':
      return `${answer.rank}: ${answer.score}`;
    case 'many':
      return answer.answers.map((one) => (one.kind === 'value' ? String(scoreOf(one.value)) : 'undefined')).join();
    case 'elements':
      return told(answer.elements.map(({ name, value }) => ({ name, score: scoreOf(value)! })));
    case 'error':
      return answer.problem;
    default:
      return answer.kind;
  }
}

test('every command for a sorted set has the same effect as on a sorted map, whether rows are in memory or on disk', async () => {
  const anyStep = fc.record({ does: anySortedEdit, at: anySortedQuery, isSaved: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 40 }), fc.constantFrom(0, levelFor.largeCollections), (steps, level) => {
      const state = new LoggedState().raise(level);
      const model = new Model();
      const read = (at: CollectionQuery): string =>
        toldOf(state.read({ kind: 'collectionRead', key: 'z', of: 'sortedSet', at }));
      const all = {
        span: { kind: 'places', first: 0, last: -1 },
        isDown: false,
        skip: 0,
        countMax: undefined,
      } as const;
      for (const { does, at, isSaved } of steps) {
        const expected = model.edit(does as Edit);
        expect(toldOf(state.run({ kind: 'collectionEdit', key: 'z', of: 'sortedSet', does: does as Edit }))).toBe(
          expected,
        );
        expect(read({ kind: 'selected', selection: all })).toBe(model.read({ kind: 'selected', selection: all }));
        // Answers without a defined order are compared in any order.
        const mine = read(at as CollectionQuery);
        const theirs = model.read(at as CollectionQuery);
        if (at.kind === 'elements') expect(mine.split(',').sort()).toEqual(theirs.split(',').sort());
        else expect(mine).toBe(theirs);
        expect(state.state.size.keys).toBe(model.scores.size === 0 ? 0 : 1);
        if (isSaved) state.checkpoint();
      }
      state.run({ kind: 'rename', key: 'z', to: 'other', whenAbsent: false });
      state.run({ kind: 'delete', keys: ['other'] });
      state.checkpoint();
      expect([...state.storage.rows.entries('p', 'q')]).toEqual([]);
      expect(state.state.size).toEqual({ keys: 0, bytes: 0 });
    }),
    { numRuns: 300 },
  );
});

test('a sorted set that is restored from its contents has its order again', () => {
  const state = new LoggedState();
  const members = [
    { name: 'b', score: 1 },
    { name: 'a', score: 2 },
  ];
  const does = {
    kind: 'score',
    members,
    when: 'always',
    than: 'any',
    increments: false,
    countsChanged: false,
  } as const;
  state.run({ kind: 'collectionEdit', key: 'z', of: 'sortedSet', does });
  const all = state.read({ kind: 'contents', key: 'z' });
  if (typeof all === 'string' || all.kind !== 'contents') throw new Error('it has no contents');
  expect(all.rows).toHaveLength(2);
  state.run({ kind: 'replace', key: 'copy', of: 'sortedSet', rows: all.rows, expiresAtMs: undefined });
  const at = { kind: 'rank', name: 'a', isDown: false } as const;
  expect(state.read({ kind: 'collectionRead', key: 'copy', of: 'sortedSet', at })).toMatchObject({ rank: 1, score: 2 });
});

/** Names on both sides of the length at which the rank index cuts them, with long common beginnings. */
function largeCommands(random: Random, scoreCount: number) {
  const name = (): string => 'p'.repeat(random.pick([0, inlineNameBytesMax - 2, 200])) + random.below(900);
  const score = (): number => random.below(scoreCount);
  const ends = () => ({ withoutFrom: random.chance(0.5), withoutTo: random.chance(0.5) });
  const span = (): Span =>
    random.pick<Span>([
      { kind: 'places', first: random.below(random.pick([9, 900])), last: -random.below(random.pick([9, 900])) },
      { kind: 'scores', from: score(), to: score(), ...ends() },
      { kind: 'names', from: name(), to: name(), ...ends() },
    ]);
  const add = (length: number): Edit => scoring(Array.from({ length }, () => ({ name: name(), score: score() })));
  const edit = (): Edit =>
    random.pick<Edit>([
      add(150),
      { kind: 'remove', names: Array.from({ length: 50 }, name) },
      { kind: 'pop', count: random.below(30), atEnd: random.chance(0.5) },
      random.chance(0.4) ? { kind: 'removeIn', span: span() } : add(1),
    ]);
  const queries = (isDown: boolean): CollectionQuery[] => [
    { kind: 'selected', selection: { span: span(), isDown, skip: random.below(40), countMax: 40 } },
    { kind: 'countIn', span: span() },
    { kind: 'rank', name: name(), isDown },
  ];
  return { add, edit, queries };
}

test.each([1, 3, 1_000])(
  'long members with %i scores keep their order, during and after the conversion',
  (scoreCount) => {
    const random = new Random(scoreCount);
    const { add, edit, queries } = largeCommands(random, scoreCount);
    const cell = new LoggedState();
    const model = new Model();
    const run = (does: Edit): void =>
      expect(toldOf(cell.run({ kind: 'collectionEdit', key: 'z', of: 'sortedSet', does }))).toBe(model.edit(does));

    run(add(1_200));
    cell.raise(levelFor.largeCollections);
    expect(cell.state.nextExpiryMs()).toBeDefined();

    for (let step = 0; step < 40; step++) {
      cell.timeMs += 6;
      run(edit());
      for (const at of queries(random.chance(0.5)))
        expect(toldOf(cell.read({ kind: 'collectionRead', key: 'z', of: 'sortedSet', at }))).toBe(model.read(at));
      if (random.chance(0.2)) cell.restart();
    }

    while (model.scores.size > 0) run({ kind: 'pop', count: 50, atEnd: random.chance(0.5) });
    cell.checkpoint();
    expect([...cell.storage.rows.entries('p', 'q')]).toEqual([]);
  },
);
