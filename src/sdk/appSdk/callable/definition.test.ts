import { expect, expectTypeOf, test } from 'vitest';
import { attribute, event, upgrade, wholeNumber } from '../../../foundation/component/index.ts';
import { callable, type Stub } from '../index.ts';

const First = callable('room', { state: [] as string[], calls: {} });

const Room = callable('room', {
  version: 2,
  upgrade: upgrade(
    First,
    (lines) => ({ lines }),
    ({ lines }) => lines,
  ),
  state: { lines: [] as string[] },
  attributes: { kept: attribute(wholeNumber(), 100) },
  events: { posted: event<string>(), emptied: event() },
  setup: (_context, name) => ({ title: name.toUpperCase() }),
  calls: {
    post({ state, emit, setTimer, attributes }, text: string, times: number = 1) {
      emit.posted(text);
      // @ts-expect-error: the payload is a string.
      emit.posted(times);
      setTimer('empty', { afterMs: attributes.kept });
      // @ts-expect-error: there is no such timer.
      setTimer('other', { afterMs: 1 });
      return state.lines.push(text);
    },
    title: async ({ local }) => local.title,
    async forward({ call, send }, to: string): Promise<number> {
      // @ts-expect-error: the text is missing.
      send(Room, to).post();
      return call(Room, to).post('hi');
    },
  },
  timers: {
    empty({ state, emit }, kept: number) {
      state.lines.length = kept;
      emit.emptied();
    },
  },
});

test('the types of calls follow from their handlers', () => {
  type OneRoom = Stub<typeof Room.calls>;

  expectTypeOf<OneRoom['post']>().toEqualTypeOf<(text: string, times?: number) => Promise<number>>();
  expectTypeOf<OneRoom['title']>().toEqualTypeOf<() => Promise<string>>();
  expect(Room).toMatchObject({ name: 'room', version: '2', upgrade: { from: First } });
});
