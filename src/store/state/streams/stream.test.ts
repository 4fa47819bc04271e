import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { LoggedState, startMs } from '../../../../test/fixtures/store/loggedState.ts';
import { encode, levelFor } from '../../../foundation/base/index.ts';
import {
  type Command,
  entryFields,
  highestId,
  idOf,
  levelOf,
  lowestId,
  msOfId,
  type StreamEdit,
  type StreamTrim,
  textOfId,
} from '../../command/index.ts';
import { deliveredEntriesMax } from '../limits.ts';

const id = (ms: number) => idOf(BigInt(ms), 0n);
const edit = (does: StreamEdit): Command => ({ kind: 'streamEdit', key: 's', does });
const exact = { lengthMax: undefined, idMin: undefined, blockLimit: undefined };
const createGroup = edit({ kind: 'createGroup', group: 'g', lastId: lowestId, entriesRead: undefined, creates: true });

function add(ms?: number, trim?: StreamTrim, bytes = 1): Command {
  const fields = encode(entryFields, [Uint8Array.of(1), new Uint8Array(bytes)]);
  return edit({
    kind: 'add',
    id: id(ms ?? 0),
    idFrom: ms === undefined ? 'time' : 'given',
    fields,
    creates: true,
    trim,
  });
}

function readGroup(consumer: string, countMax: number, isRetry = false): Command {
  const sources = [{ key: 's', from: 'new', after: lowestId }] as const;
  return { kind: 'readGroup', sources, countMax, group: 'g', consumer, needsAck: true, isRetry };
}

function infoOf(cell: LoggedState) {
  const info = cell.run({ kind: 'streamRead', key: 's', at: { kind: 'full', countMax: 1_000 } });
  if (info.kind !== 'streamInfo') throw new Error(`the stream answers ${info.kind}`);
  return info;
}

/** A stream with one group: ids as numbers, and the owner of each pending entry. */
class Model {
  entries: number[] = [];
  last = 0;
  delivered = 0;
  readonly owners = new Map<number, string>();

  /** Applies a step, and returns the command that does the same. */
  step(kind: string, n: number, consumer: string): Command {
    const { owners } = this;
    const claim = { group: 'g', consumer, idleMsMin: 0, withFields: true };
    switch (kind) {
      case 'add':
        this.entries = [...this.entries, ++this.last].slice(-n);
        return add(this.last, { ...exact, lengthMax: n });
      case 'remove':
        this.entries = this.entries.filter((one) => one !== n);
        return edit({ kind: 'remove', ids: [id(n)] });
      case 'read':
        for (const one of this.entries.filter((ms) => ms > this.delivered).slice(0, n)) {
          owners.set(one, consumer);
          this.delivered = one;
        }
        return readGroup(consumer, n);
      case 'rewind':
        this.delivered = n;
        return edit({ kind: 'moveGroup', group: 'g', lastId: id(n), entriesRead: undefined });
      case 'acknowledge':
        owners.delete(n);
        return edit({ kind: 'acknowledge', group: 'g', ids: [id(n), id(n)] });
      case 'claim':
        for (const one of [...owners.keys()].sort((a, b) => a - b).slice(0, n)) {
          if (this.entries.includes(one)) owners.set(one, consumer);
          else owners.delete(one);
        }
        return edit({ kind: 'claimNext', ...claim, first: lowestId, countMax: n });
      default:
        for (const [one, owner] of owners) if (owner === consumer) owners.delete(one);
        return edit({ kind: 'removeConsumer', group: 'g', consumer });
    }
  }

  pendingOf(consumer?: string): number[] {
    return [...this.owners]
      .flatMap(([one, owner]) => (owner === (consumer ?? owner) ? [one] : []))
      .sort((a, b) => a - b);
  }
}

test('entries, pending entries and their counters follow a model, across checkpoints', async () => {
  const kinds = fc.constantFrom(
    'add',
    'add',
    'add',
    'read',
    'read',
    'remove',
    'rewind',
    'acknowledge',
    'claim',
    'leave',
  );
  const step = fc.tuple(kinds, fc.integer({ min: 1, max: 8 }), fc.constantFrom('', 'a', 'ab'), fc.boolean());
  const numbers = (items: readonly { id: string }[]) => items.map((item) => Number(msOfId(item.id)));
  const property = fc.property(fc.array(step, { minLength: 30, maxLength: 60 }), (steps) => {
    const cell = new LoggedState().raise(levelFor.scripts);
    const model = new Model();
    cell.run(createGroup);
    for (const [kind, n, consumer, isSaved] of steps) {
      cell.run(model.step(kind, n, consumer));
      if (isSaved) cell.checkpoint();
      const { entries, length, groups } = infoOf(cell);
      const { pending, pendingCount, consumers, consumerCount } = groups[0]!;
      expect([numbers(entries), numbers(pending)]).toEqual([model.entries, model.pendingOf()]);
      expect([length, pendingCount, consumerCount]).toEqual([entries.length, pending.length, consumers.length]);
      for (const one of consumers)
        expect([numbers(one.pending), one.pendingCount]).toEqual([model.pendingOf(one.name), one.pending.length]);
    }
    cell.run(edit({ kind: 'removeGroup', group: 'g' }));
    expect(cell.run({ kind: 'contents', key: 's' })).toMatchObject({ rows: { length: model.entries.length + 1 } });
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

test('new ids follow log time and never go back', () => {
  const cell = new LoggedState().raise(levelFor.scripts);
  const ids = [add(), add(), add(startMs + 9), add()].map((command) => cell.run(command));
  const texts = ids.map((answer) => answer.kind === 'entryId' && textOfId(answer.id));
  expect(texts).toEqual([`${startMs}-0`, `${startMs}-1`, `${startMs + 9}-0`, `${startMs + 9}-1`]);
});

test('approximate trimming removes whole blocks, up to its limit', () => {
  const cell = new LoggedState().raise(levelFor.scripts);
  for (let ms = 1; ms <= 450; ms++) cell.run(add(ms));
  const trims = [
    { lengthMax: 440 },
    { lengthMax: 351, blockLimit: 999 },
    { lengthMax: 0, blockLimit: 189 },
    { idMin: id(299), blockLimit: 999 },
    { lengthMax: 0, blockLimit: 999 },
  ];
  const removed = trims.map((trim) => cell.run(edit({ kind: 'trim', trim: { ...exact, ...trim } })));
  expect(removed).toEqual([10, 0, 90, 100, 250].map((value) => ({ kind: 'integer', value })));
  expect(infoOf(cell)).toMatchObject({ length: 0, lastId: id(450) });
});

test('a retry that delivers nothing changes nothing', () => {
  const cell = new LoggedState().raise(levelFor.scripts);
  cell.run(createGroup);
  const before = cell.run({ kind: 'versions', keys: ['s'] });
  cell.run(readGroup('a', 1, true));
  expect(cell.run({ kind: 'versions', keys: ['s'] })).toEqual(before);
});

test('a consumer gets only the entries that fit into one answer, and a range that does not fit is refused', () => {
  const cell = new LoggedState().raise(levelFor.scripts);
  cell.run(createGroup);
  for (let ms = 1; ms <= 2; ms++) cell.run(add(ms, undefined, 7 * 2 ** 20));
  cell.run(readGroup('a', deliveredEntriesMax));
  expect(cell.run({ kind: 'streamRead', key: 's', at: { kind: 'groups' } })).toMatchObject({
    groups: [{ pendingCount: 1, lag: 1 }],
  });
  const at = { kind: 'range', first: lowestId, last: highestId, countMax: 2, isDown: false } as const;
  expect(cell.run({ kind: 'streamRead', key: 's', at })).toMatchObject({ problem: 'tooLarge' });
});

test('commands that name or create a stream need feature level 4', () => {
  const replace = (of: 'stream' | 'set'): Command => ({
    kind: 'replace',
    key: 's',
    of,
    rows: [],
    expiresAtMs: undefined,
  });
  expect([add(), readGroup('a', 1), replace('stream'), replace('set')].map(levelOf)).toEqual([4, 4, 4, 0]);
});
