import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';

const folder = mkdtempSync(join(tmpdir(), 'selfman-lock-'));
const entryPoint = pathToFileURL(resolve(import.meta.dirname, '../../dist/foundation/world/real/index.js'));
const reader = `import { OfflineFolder } from '${entryPoint}';
console.log('held by', OfflineFolder.holder('${folder}/data'));`;
const holds = `import { Folder } from '${entryPoint}';
const folder = Folder.open('${folder}/data', 'a');
console.log(folder.ok ? 'opened' : folder.error);
setInterval(() => folder, 1000);`;

/** The command prefix that runs the arguments after it in a container, whose process ids start at 1. */
const container = ['unshare', '--user', '--map-root-user', '--pid', '--fork', '--kill-child', '--mount-proc'];
const hasContainers = spawnSync(container[0]!, [...container.slice(1), 'true']).status === 0;

const begun: ChildProcess[] = [];

afterAll(() => {
  for (const child of begun) child.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true });
});

/**
 * Opens the folder in a separate process, which then keeps running or does something else there. Returns its output.
 */
async function openElsewhere(
  around: readonly string[],
  work = holds,
): Promise<{ said: string; kill: () => Promise<unknown> }> {
  const [program, ...words] = [...around, process.execPath, '--input-type=module', '--eval', work];
  const child = spawn(program!, words, { stdio: ['ignore', 'pipe', 'inherit'] });
  begun.push(child);
  const said = await new Promise<string>((done) => child.stdout.once('data', (bytes) => done(String(bytes).trim())));
  const ended = new Promise((done) => child.stdout.once('close', done));
  const kill = () => {
    child.kill('SIGKILL');
    return ended;
  };
  return { said, kill };
}

test.each([
  ['processes of one machine', []],
  ['containers, in each of which it would be process 1', container],
])('of two %s one has the folder, and the next when that one was killed', async (_, around) => {
  if (around.length > 0 && !hasContainers) return;
  const first = await openElsewhere(around);
  expect(first.said).toBe('opened');
  const second = await openElsewhere(around);
  expect(second.said).toMatch(/is in use by process \d+, .* in another container: stop that peer/);
  expect((await openElsewhere([])).said).toMatch(/is in use by process \d+/);
  expect((await openElsewhere(around, reader)).said).toMatch(/held by \d+/);
  await first.kill();
  const third = await openElsewhere(around);
  expect(third.said).toBe('opened');
  await third.kill();
});

/** Opens the folder as a peer does, closes a copy of every file, and keeps running. */
const copies = `import { cpSync } from 'node:fs';
import { openPlatform } from '${entryPoint}';
const log = { note: () => {} };
const opened = await openPlatform({ data: '${folder}/data', name: 'a', listen: '127.0.0.1:0', log });
cpSync('${folder}/data', '${folder}/copy', { recursive: true, force: true });
console.log(opened.ok ? 'opened' : opened.error);`;
const starts = copies.replace(/cpSync\(.*\n/, '');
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

test('a container that copied its own folder keeps it from others, until it is killed', async () => {
  if (!hasContainers) return;
  const first = await openElsewhere(container, copies);
  expect(first.said).toBe('opened');
  expect((await openElsewhere(container, starts)).said).toMatch(/is in use by process \d+/);
  await first.kill();
  const second = await openElsewhere(container, starts);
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
