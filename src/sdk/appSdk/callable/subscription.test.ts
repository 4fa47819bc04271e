import { expect, test } from 'vitest';
import { event } from '../../../foundation/component/index.ts';
import { callable } from '../index.ts';
import { simulateApp } from '../testing/index.ts';

const Room = callable('room', {
  state: { posts: 0 },
  events: { posted: event() },
  calls: {
    post({ state, emit }, ...texts) {
      state.posts++;
      for (const text of texts) emit.posted(text);
    },
  },
});

/** Subscribes until nothing more arrives, as a browser does between two connections. */
async function visit(app, after, name = 'lobby') {
  const seen = [];
  const cursors = [];
  const add = (text, cursor) => seen.push(text) && cursors.push(cursor);

  const end = await app
    .use(Room)
    .subscribe(name, { posted: add }, { after, onMissed: (cursor) => add('missed', cursor) });
  await app.advance(0);
  end();
  return { seen, cursors, last: end.cursor };
}

test('each cursor continues with the next event, also within a commit and after a crash (CALL-7)', () =>
  simulateApp(async (app) => {
    const lobby = (await app.serve(Room)).get('lobby');
    const { last: beginning } = await visit(app, undefined);
    await lobby.post('a', 'b', 'c');
    await app.crash();
    await lobby.post('d');

    const { seen, cursors, last } = await visit(app, beginning);
    expect([seen, last]).toEqual([['a', 'b', 'c', 'd'], cursors[3]]);
    for (const [i, cursor] of cursors.entries()) expect((await visit(app, cursor)).seen).toEqual(seen.slice(i + 1));
  }));

test('a cursor gets onMissed if its next events have expired, or if it is none of this component (CALL-7)', () =>
  simulateApp(async (app) => {
    const rooms = await app.serve(Room);
    const { last: beginning } = await visit(app, '');
    await rooms.get('other').post('x');
    await rooms.get('lobby').post('a', 'b');
    await rooms.get('lobby').post('c');
    const { cursors } = await visit(app, beginning);

    await app.advance(3_600_000);
    expect((await visit(app, cursors[2])).seen).toEqual([]);

    await rooms.get('lobby').post('d');
    const foreign = (await visit(app, undefined, 'other')).last;
    for (const after of [beginning, cursors[0], cursors[1], foreign, 'f'.repeat(28), '<script>'])
      expect((await visit(app, after)).seen).toEqual(['missed']);
    expect((await visit(app, cursors[2])).seen).toEqual(['d']);
  }));

test('a listener gets no second argument unless the option after is there', () =>
  simulateApp(async (app) => {
    const rooms = await app.serve(Room);
    const seen = [];
    await rooms.subscribe('lobby', { posted: seen.push.bind(seen) });
    await rooms.get('lobby').post('a');
    await app.advance(0);

    expect(seen).toEqual(['a']);
  }));
