import { rmSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { copies, expectOneHolder, folder, openElsewhere, reader, removeHolders, starts } from './folderHolders.ts';

afterAll(removeHolders);

test('of two processes one has the folder, and the next when that one was killed', () => expectOneHolder([]));

const lateReader = reader.replace('console', 'await new Promise((done) => setTimeout(done, 1000));\nconsole');

test('a process that copied its own folder keeps it, until it is killed', async () => {
  const first = await openElsewhere([], copies);
  expect(first.said).toBe('opened');
  expect((await openElsewhere([])).said).toMatch(/is in use by process \d+/);
  expect((await openElsewhere([], reader)).said).toMatch(/held by \d+/);
  await first.kill();
  const second = await openElsewhere([]);
  expect(second.said).toBe('opened');
  await second.kill();
});

test('the lock that a copy has removed is there again for programs that know nothing of the note', async () => {
  const first = await openElsewhere([], copies);
  expect(first.said).toBe('opened');
  rmSync(`${folder}/data/holder/process.json`);
  expect((await openElsewhere([], lateReader)).said).toMatch(/held by \d+/);
  await first.kill();
});

const startsAndTellsId = starts.replace("'opened'", 'process.pid');

test('a killed process frees the folder even if its parent never reaps it', async () => {
  const first = await openElsewhere(['sh', '-c', '"$@" & exec sleep 60', 'sh'], startsAndTellsId);
  process.kill(Number(first.said), 'SIGKILL');

  const second = await openElsewhere([], starts);
  await Promise.all([first.kill(), second.kill()]);

  expect(second.said).toBe('opened');
});

test('a start waits for a process that is about to end', async () => {
  const first = await openElsewhere([], startsAndTellsId);
  const killsSoon = `setTimeout(() => process.kill(${first.said}, 'SIGKILL'), 200);`;

  const second = await openElsewhere([], `${killsSoon}\n${starts}`);
  await second.kill();

  expect(second.said).toBe('opened');
});
