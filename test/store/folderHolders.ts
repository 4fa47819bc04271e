/** Processes that open one data folder, for the tests of its lock. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect } from 'vitest';

export const folder = mkdtempSync(join(tmpdir(), 'selfman-lock-'));
const entryPoint = pathToFileURL(resolve(import.meta.dirname, '../../dist/foundation/world/real/index.js'));
export const reader = `import { OfflineFolder } from '${entryPoint}';
console.log('held by', OfflineFolder.holder('${folder}/data'));`;
const holds = `import { Folder } from '${entryPoint}';
const folder = Folder.open('${folder}/data', 'a');
console.log(folder.ok ? 'opened' : folder.error);
setInterval(() => folder, 1000);`;

const begun: ChildProcess[] = [];

export function removeHolders(): void {
  for (const child of begun) child.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true });
}

/**
 * Opens the folder in a separate process, which then keeps running or does something else there. Returns its output.
 */
export async function openElsewhere(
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

/** Opens the folder as a peer does, closes a copy of every file, and keeps running. */
export const copies = `import { cpSync } from 'node:fs';
import { openPlatform } from '${entryPoint}';
const log = { note: () => {} };
const opened = await openPlatform({ data: '${folder}/data', name: 'a', listen: '127.0.0.1:0', log });
cpSync('${folder}/data', '${folder}/copy', { recursive: true, force: true });
console.log(opened.ok ? 'opened' : opened.error);`;
export const starts = copies.replace(/cpSync\(.*\n/, '');

/** Checks that one of two processes has the folder, and the next one after a kill. `around` is their command prefix. */
export async function expectOneHolder(around: readonly string[]): Promise<void> {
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
}
