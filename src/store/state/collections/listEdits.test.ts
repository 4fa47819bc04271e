import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { anyListEdit } from '../../../../test/fixtures/store/anyListCommand.ts';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { levelFor, textOfBytes } from '../../../foundation/base/index.ts';
import type { Answer, Edit } from '../../command/index.ts';

/** The same list as an array: applies the change and returns the expected answer. */
function changed(values: string[], does: Edit): string {
  switch (does.kind) {
    case 'push':
      if (values.length === 0 && does.whenPresent) return '0';
      for (const value of does.values.map(textOfBytes)) does.atEnd ? values.push(value) : values.unshift(value);
      return String(values.length);
    case 'pop': {
      const most = Math.min(does.count, values.length);
      const taken = does.atEnd ? values.splice(values.length - most).reverse() : values.splice(0, most);
      return taken.join();
    }
    case 'assign': {
      const at = does.index < 0 ? values.length + does.index : does.index;
      if (values.length === 0) return 'missing';
      if (values[at] === undefined) return 'notDone';
      values[at] = textOfBytes(does.value);
      return 'ok';
    }
    case 'trim': {
      const [first, last] = [does.first, does.last].map((at) => (at < 0 ? values.length + at : at)) as [number, number];
      const kept = last < 0 ? [] : values.slice(Math.max(0, first), last + 1);
      values.splice(0, values.length, ...kept);
      return 'ok';
    }
    case 'removeValues': {
      const order = [...values.keys()];
      if (does.count < 0) order.reverse();
      const all = order.filter((at) => values[at] === textOfBytes(does.value));
      const gone = does.count === 0 ? all : all.slice(0, Math.abs(does.count));
      const kept = values.filter((_, at) => !gone.includes(at));
      values.splice(0, values.length, ...kept);
      return String(gone.length);
    }
    case 'insert': {
      const at = values.indexOf(textOfBytes(does.pivot));
      if (values.length === 0) return '0';
      if (at < 0) return '-1';
      values.splice(does.before ? at : at + 1, 0, textOfBytes(does.value));
      return String(values.length);
    }
    default:
      throw new Error(`${does.kind} is not about lists`);
  }
}

function told(answer: Answer | string): string {
  if (typeof answer === 'string') return answer;
  if (answer.kind === 'elements') return answer.elements.map(({ value }) => textOfBytes(value)).join();
  return answer.kind === 'integer' ? String(answer.value) : answer.kind;
}

test('every change of a list has the same effect as on an array, whether rows are in memory or on disk', async () => {
  const anyStep = fc.record({ does: anyListEdit, isSaved: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 40 }), fc.constantFrom(0, levelFor.largeCollections), (steps, level) => {
      const state = new LoggedState().raise(level);
      const values: string[] = [];
      for (const { does, isSaved } of steps) {
        const expected = changed(values, does);
        expect(told(state.run({ kind: 'collectionEdit', key: 'list', of: 'list', does }))).toBe(expected);
        const all = { kind: 'slice', first: 0, last: -1 } as const;
        expect(told(state.read({ kind: 'collectionRead', key: 'list', of: 'list', at: all }))).toBe(values.join());
        expect(state.state.size.keys).toBe(values.length === 0 ? 0 : 1);
        if (isSaved) state.checkpoint();
      }
      state.run({ kind: 'rename', key: 'list', to: 'other', whenAbsent: false });
      state.run({ kind: 'delete', keys: ['other'] });
      state.checkpoint();
      expect([...state.storage.rows.entries('p', 'q')]).toEqual([]);
      expect(state.state.size).toEqual({ keys: 0, bytes: 0 });
    }),
    { numRuns: 300 },
  );
});

test('elements that are too large for an answer stay in the list, at either end', () => {
  const state = new LoggedState();
  const edit = (does: Edit): Answer => state.run({ kind: 'collectionEdit', key: 'list', of: 'list', does });
  for (let i = 0; i < 20; i++) {
    edit({ kind: 'push', values: [new Uint8Array(1e6).fill(i)], atEnd: true, whenPresent: false });
  }
  state.checkpoint();
  for (const atEnd of [false, true]) {
    expect(edit({ kind: 'pop', count: 1_000, atEnd })).toMatchObject({ kind: 'error', problem: 'tooLarge' });
  }
  expect(state.read({ kind: 'collectionRead', key: 'list', of: 'list', at: { kind: 'size' } })).toMatchObject({
    value: 20,
  });
});
