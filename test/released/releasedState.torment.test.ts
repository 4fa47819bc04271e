import { join } from 'node:path';
import * as fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import { type Bytes, bytesOfKey, fullRange, type Key, levelFor, type Range } from '../../src/foundation/base/index.ts';
import type { AppliedEntry } from '../../src/simulator/observedState.ts';
import { runSeed } from '../../src/simulator/run.ts';
import { scenarios } from '../../src/simulator/scenario.ts';
import { type Command, type SimpleCommand, sessionNameOf } from '../../src/store/command/index.ts';
import { type CellState, makeState, stateRanges } from '../../src/store/state/index.ts';
import { bulkRemovalRowsMin, sessionsKept } from '../../src/store/state/limits.ts';
import { isLaidOutByKey } from '../../src/store/state/storage/slotLayout.ts';
import { builtCommit } from '../fixtures/builtCommit.ts';
import { anyCollectionCommand } from '../fixtures/store/anyCollectionCommand.ts';
import { anyCommand } from '../fixtures/store/anyCommand.ts';
import { anyListCommand } from '../fixtures/store/anyListCommand.ts';
import { anySortedCommand } from '../fixtures/store/anySortedCommand.ts';
import {
  edit,
  elementRows,
  namesFrom,
  query,
  rename,
  sadd,
  scoring,
  zadd,
} from '../fixtures/store/collectionCommands.ts';
import { LoggedState, startMs } from '../fixtures/store/loggedState.ts';
import { MemoryStorage } from '../fixtures/store/memoryStorage.ts';

/** Entries after which both builds write a checkpoint. */
const checkpointEvery = 40;

const longNames = namesFrom(0, 900).map((name, i) => name.padStart([0, 200, 1_700][i % 3]!));

type MakeState = typeof makeState;

const releases = [
  { commit: '0e9e201', level: 0 },
  { commit: '1c2f2605', level: 2 },
  { commit: '5f65bcea', level: 4 },
  { commit: '36fe1ad8', level: 9 },
  { commit: '51815f45', level: 14 },
  { commit: 'ed91591d3', level: 15 },
];

/** All cells of a system as one build computes them from their logs, over one engine. */
class Replay {
  readonly #make: MakeState;
  readonly #storage = new MemoryStorage();
  readonly #cells = new Map<string, { state: CellState; range: Range }>();

  constructor(make: MakeState) {
    this.#make = make;
    this.#begin('1', fullRange);
  }

  /** Does what an entry does, and returns what came of it. */
  follow(entry: AppliedEntry): unknown {
    const { state } = this.#cells.get(entry.cell)!;
    switch (entry.kind) {
      case 'apply':
        return state.apply(entry.position, entry.batch);
      case 'skip':
        return state.skip(entry.position, entry.now);
      case 'raise':
        return state.raise(entry.position, entry.level);
      case 'split':
        return this.#split(entry);
      case 'unite':
        return this.#unite(entry);
    }
  }

  /** The rows of the engine after a checkpoint of all cells. */
  checkpoint(): [Key, string][] {
    for (const { state } of this.#cells.values()) {
      state.seeAll();
      while (!state.isCounted) state.countSome(1_000);
      this.#storage.commit(state.freeze());
      this.#storage.settle();
      state.committed();
    }
    return [...this.#storage.rows.entries('', undefined)].map(([key, value]) => [key, hex(value)]);
  }

  #begin(cell: string, range: Range): void {
    this.#cells.set(cell, { state: this.#make({ storage: this.#storage, cell, range }), range });
  }

  #split({ cell, position, upper }: AppliedEntry & { kind: 'split' }): void {
    this.checkpoint();
    const lower = this.#cells.get(cell)!;
    const { past, clear, rows } = lower.state.split(position, upper);
    this.#storage.commit({ clear, rows });
    this.#storage.settle();
    this.#begin(upper.cell, { from: upper.from, to: lower.range.to });
    this.#cells.get(upper.cell)!.state.history = past;
    lower.range = { from: lower.range.from, to: upper.from };
  }

  #unite({ cell, position, upper: name }: AppliedEntry & { kind: 'unite' }): void {
    this.checkpoint();
    const lower = this.#cells.get(cell)!;
    const upper = this.#cells.get(name)!;
    lower.state.examine(upper.state);
    const { past, clear, rows } = lower.state.unite(position, upper.state);
    const own = stateRanges(name, upper.range).filter(({ from }) => !isLaidOutByKey(from));
    this.#storage.commit({ clear: [...clear, ...own], rows });
    this.#storage.settle();
    lower.state.committed();
    lower.range = { from: lower.range.from, to: upper.range.to };
    lower.state.load(lower.range);
    lower.state.history = past;
    this.#cells.delete(name);
  }
}

function hex(bytes: Bytes): string {
  return Buffer.from(bytes).toString('hex');
}

describe.each(releases)('at feature level $level this build computes what $commit does:', ({ commit, level }) => {
  let makeReleased: MakeState;
  beforeAll(async () => {
    makeReleased = (await import(join(builtCommit(commit), 'dist/state/index.js'))).makeState;
  }, 240_000);

  test.each(['cells', 'transfers', 'eager'])('logs of simulated systems, scenario %s', (name) => {
    const scenario = scenarios.find((one) => one.name === name)!;
    for (const seed of [1, 2]) {
      const entries: AppliedEntry[] = [];
      const program = { upgradesFromMs: Number.POSITIVE_INFINITY, releasedLevel: level };
      runSeed(scenario, seed, { ...program, onApplied: (entry) => entries.push(entry) });
      expect(Math.max(0, ...entries.map((entry) => (entry.kind === 'raise' ? entry.level : 0)))).toBe(level);
      expect(entries.length).toBeGreaterThan(100);
      const released = new Replay(makeReleased);
      const current = new Replay(makeState);
      entries.forEach((entry, i) => {
        expect(current.follow(entry)).toEqual(released.follow(entry));
        if (i % checkpointEvery === 0) expect(current.checkpoint()).toEqual(released.checkpoint());
      });
      expect(current.checkpoint()).toEqual(released.checkpoint());
    }
  });

  test('random commands on strings, hashes, sets, lists and sorted sets', async () => {
    const anyCommands = fc.oneof(anyCommand, anyCollectionCommand, anyListCommand, anySortedCommand);
    const anyStep = fc.record({ command: anyCommands, laterMs: fc.nat(30), hasCheckpoint: fc.boolean() });
    const anySteps = fc.array(anyStep, { minLength: 20, maxLength: 80 }) as fc.Arbitrary<Step[]>;
    await fc.assert(
      fc.property(anySteps, (steps) => compare(makeReleased, level, steps)),
      { numRuns: 300 },
    );
  });

  test('commands whose results change at feature level 3', () => {
    for (const hasCheckpoint of [false, true])
      compare(
        makeReleased,
        level,
        changedLater().map((command) => ({ command, laterMs: 1, hasCheckpoint })),
      );
  });

  test('commands whose results change at feature level 6', () => {
    compare(
      makeReleased,
      level,
      onLargeCollections().map((command) => ({ command, laterMs: 1, hasCheckpoint: command.kind === 'settle' })),
    );
  });

  test('a sorted set of the released build has the same members at each step of its conversion', () => {
    const released = new LoggedState(undefined, { make: makeReleased });
    const span = { kind: 'places', first: 0, last: -1 } as const;
    const all = query('z', 'sortedSet', {
      kind: 'selected',
      selection: { span, isDown: false, skip: 0, countMax: undefined },
    });
    released.run(edit('z', 'sortedSet', scoring(longNames.map((name, i) => ({ name, score: i % 2 })))));
    released.checkpoint();

    const expected = released.read(all);
    const current = new LoggedState(released.storage, { index: released.index }).raise(levelFor.largeCollections);
    for (let dueMs = current.state.nextExpiryMs(); dueMs !== undefined; dueMs = current.state.nextExpiryMs()) {
      current.timeMs = dueMs;
      current.apply([]);
      current.restart();
      expect(current.read(all)).toEqual(expected);
    }

    expect(elementRows(current).filter((row) => row.startsWith('pz\0\0o'))).toEqual([]);
  });

  test('more sessions within an hour than the released build accepts', () => {
    const [released, current] = [makeReleased, makeState].map((make) => {
      const state = new LoggedState(undefined, { make });
      if (level > 0) state.raise(level);
      const opening = [{ sequence: 0, command: { kind: 'openSession', openedMs: state.timeMs } as const }];
      return Array.from({ length: sessionsKept + 1 }, (_, i) => state.apply(opening, 0, sessionNameOf('1', `s${i}`)));
    });
    expect(current).toEqual(released);
  });
});

interface Step {
  readonly command: Command;
  readonly laterMs: number;
  readonly hasCheckpoint: boolean;
}

/** Expects the same results and the same rows from both builds. */
function compare(makeReleased: MakeState, level: number, steps: readonly Step[]): void {
  const builds = [makeReleased, makeState].map((make) => new LoggedState(undefined, { make }));
  if (level > 0) for (const state of builds) state.raise(level);
  const rowsOf = (state: LoggedState) =>
    [...state.storage.rows.entries('', undefined)].map(([key, row]) => key + (holdsQuote(row) ? '' : hex(row)));
  for (const { command, laterMs, hasCheckpoint } of steps) {
    const [released, current] = builds.map((state) => {
      state.timeMs += laterMs;
      if (hasCheckpoint) state.checkpoint();
      const results = state.apply([{ sequence: state.sequence++, command }]);
      return [withoutQuotedElements(results), hasCheckpoint && rowsOf(state)];
    });
    expect(current).toEqual(released);
  }
  for (const state of builds) state.checkpoint();
  expect(rowsOf(builds[1]!)).toEqual(rowsOf(builds[0]!));
}

/** Builds before 5f65bcea quote the row of an element that is too long, and later ones its name. */
function withoutQuotedElements(value: unknown): unknown {
  if (typeof value === 'string') return value.replace(/^the key and the element ".*"\.\.\./s, 'the key and an element');
  if (Array.isArray(value)) return value.map(withoutQuotedElements);
  if (value?.constructor !== Object) return value;

  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, withoutQuotedElements(field)]));
}

/** The row of a session keeps that error with its other results. Members do not compare such rows. */
function holdsQuote(row: Uint8Array): boolean {
  return Buffer.from(row).includes('bytes too long together');
}

/** A decimal that is rounded, and a large list that is removed: alone, and within a vote that fills it again. */
function changedLater(): Command[] {
  const values = Array.from({ length: 2 * bulkRemovalRowsMin }, () => new Uint8Array(1));
  const fill = edit('list', 'list', { kind: 'push', values, atEnd: true, whenPresent: false });
  const removals: SimpleCommand[] = [
    { kind: 'delete', keys: ['list'] },
    edit('list', 'list', { kind: 'trim', first: 1, last: 0 }),
  ];
  const removed = removals.flatMap((removal, i): Command[] => {
    const name = { id: `t${i}`, beganMs: startMs, participants: [fullRange] };
    const work = { checks: [], ranges: [], commands: [removal, fill], how: { waits: false, steps: [] } };
    const outcomes = [{ id: name.id, version: (startMs + 5 + 5 * i) * 2048 }];
    return [
      fill,
      removal,
      fill,
      { kind: 'prepare', name, pieces: [fullRange], ...work },
      { kind: 'settle', within: fullRange, outcomes },
    ];
  });
  return [...removed, { kind: 'incrementDecimal', key: 'f', by: '0.024390243902439025' }];
}

/** Long names, renames and removals. Each command is also voted on, so that its write intents are compared. */
function onLargeCollections(): Command[] {
  const values = longNames.map(bytesOfKey);
  const commands: SimpleCommand[] = [
    ...[sadd, zadd].flatMap((add) => [
      add('k', longNames),
      add('k', ['x'.repeat(2_000)]),
      rename('k', 'k'.repeat(500)),
      rename('k', add.name),
    ]),
    { kind: 'combineInto', keys: ['sadd'], how: 'union', to: 'union' },
    {
      kind: 'combineScoresInto',
      keys: ['zadd', 'sadd'],
      how: 'intersection',
      weights: [],
      aggregate: 'sum',
      to: 'both',
    },
    edit('zadd', 'sortedSet', { kind: 'pop', count: 9, atEnd: true }),
    edit('zadd', 'sortedSet', { kind: 'removeIn', span: { kind: 'places', first: 3, last: -2 } }),
    edit('l', 'list', { kind: 'push', values, atEnd: true, whenPresent: false }),
    edit('l', 'list', { kind: 'removeValues', count: 1, value: values[2]! }),
    edit('l', 'list', { kind: 'insert', pivot: values[3]!, value: values[0]!, before: true }),
    { kind: 'moveElement', key: 'l', to: 'other', fromEnd: true, toEnd: false },
    edit('l', 'list', { kind: 'trim', first: 20, last: 29 }),
  ];
  return commands.flatMap((command, i): Command[] => {
    const name = { id: `t${i}`, beganMs: startMs, participants: [fullRange] };
    const work = { checks: [], ranges: [], commands: [command], how: { waits: false, steps: [] } };
    return [
      { kind: 'prepare', name, pieces: [fullRange], ...work },
      { kind: 'settle', within: fullRange, outcomes: [{ id: name.id, version: 0 }] },
      command,
    ];
  });
}
