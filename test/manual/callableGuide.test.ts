import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '../fixtures/peers/processes.ts';
import { callableRig } from '../fixtures/rigs/callableRig.ts';
import { wrongBlocks } from './exampleGuide.ts';
import { programIn, runClient, scriptIn } from './guideBlock.ts';

const page = 'docs/program/callable.md';
const { url } = callableRig();

async function startChat() {
  const port = await freePort();
  const options = {
    cwd: resolve(import.meta.dirname, '../..'),
    env: { REDIS_URL: url(), PORT: port },
    stdio: 'inherit',
  };
  const child = spawn(process.execPath, ['--input-type=module', '--eval', scriptIn(page, 'chat')], options);
  onTestFinished(() => child.kill('SIGKILL'));

  const request = (path, init) => fetch(`http://127.0.0.1:${port}${path}`, init);
  await expect.poll(async () => (await request('/empty')).json()).toEqual([]);
  return { child, request };
}

async function readUntil(response: Response, end: string): Promise<string> {
  let text = '';
  for await (const part of response.body.pipeThrough(new TextDecoderStream())) if ((text += part).includes(end)) break;
  return text;
}

test('the chat has under 50 lines, and a reader continues at another instance', async () => {
  expect(wrongBlocks('program/callable', '', ['chat', 'accounts'])).toEqual([]);
  expect(programIn(page, 'chat').split('\n').length).toBeLessThan(50);

  const [first, second] = await Promise.all([startChat(), startChat()]);
  const post = (text: string) => second.request(`/lobby?text=${text}`, { method: 'POST' });

  await post('earlier');
  const begun = await readUntil(await first.request('/lobby?follow'), 'event: begun');
  first.child.kill('SIGTERM');
  expect(await once(first.child, 'exit')).toEqual([0, null]);
  await post('meanwhile');

  const follow = (cursor: string) => second.request('/lobby?follow', { headers: { 'last-event-id': cursor } });
  expect(await readUntil(await follow(/id: (\S+)/.exec(begun)![1]!), 'event: begun')).toMatch(
    /^id: \S+\nevent: posted\ndata: "meanwhile"/,
  );
  expect(await readUntil(await follow('unknown'), 'event: begun')).toContain('event: missed');
  expect(await (await second.request('/lobby')).json()).toEqual(['earlier', 'meanwhile']);
});

test('the accounts continue in the next program', async () => {
  expect(await runClient(scriptIn(page, 'accounts'), url())).toBe('savings has 130\n');
  expect(await runClient(scriptIn(page, 'accounts'), url())).toBe('savings has 160\n');
});
