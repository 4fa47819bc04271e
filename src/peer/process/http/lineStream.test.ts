import { Hono } from 'hono';
import { expect, test } from 'vitest';
import { linesOf } from '../../../cli/connection/deployLines.ts';
import { lines } from './lineStream.ts';

test('a silent command has heartbeats until it ends', async () => {
  let end = (): void => undefined;
  const ended = new Promise<void>((resolve) => (end = resolve));
  const app = new Hono().get('/', (context) =>
    lines(context, (say) => ended.then(() => say({ kind: 'exit', code: 0 })), 1),
  );
  const kinds: string[] = [];
  for await (const { kind } of linesOf(await app.request('/'))) if (kinds.push(kind) === 3) end();
  expect([kinds.slice(0, 3), kinds.includes('exit')]).toEqual([['text', 'text', 'text'], true]);
});

test('the client gives up when the heartbeats stop', async () => {
  const app = new Hono().get('/', (context) =>
    lines(context, (say) => say({ kind: 'text', text: '' }).then(() => new Promise(() => undefined))),
  );
  const kinds: string[] = [];
  for await (const { kind } of linesOf(await app.request('/'), 10)) kinds.push(kind);
  expect(kinds).toEqual(['text']);
});
