import { callable } from 'selfman/app';
import { upgrade } from 'selfman/component';

/** The result of a call that adds an id to a counter. */
export interface Added {
  /** The number of ids after the call. */
  readonly count: number;
  readonly method: 'add' | 'append';
  /** The instance that ran the handler. */
  readonly owner: string;
}

const owner = process.env['APP_INSTANCE']!;

/** It keeps the id of each call, so that a lost call and a repeated one cannot cancel out. */
export const Counter1 = callable('counter', {
  state: { ids: [] as number[] },
  calls: {
    add: ({ state }, id: number): Added => ({ count: state.ids.push(id), method: 'add', owner }),
    ids: ({ state }): number[] => state.ids,
  },
});

/** The next release has another shape of the state, and the new call `append`. */
export const Counter2 = callable('counter', {
  version: 2,
  state: { texts: [] as string[] },
  upgrade: upgrade(
    Counter1,
    ({ ids }) => ({ texts: ids.map(String) }),
    ({ texts }) => ({ ids: texts.map(Number) }),
  ),
  calls: {
    add: ({ state }, id: number): Added => ({ count: state.texts.push(String(id)), method: 'add', owner }),
    append: ({ state }, text: string): Added => ({ count: state.texts.push(text), method: 'append', owner }),
    ids: ({ state }): number[] => state.texts.map(Number),
  },
});
