import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { removeDeadLocks } from './deadLocks.ts';
import { UnfinishedRuns } from './unfinishedRuns.ts';

async function runsWithNote() {
  const cache = mkdtempSync(join(tmpdir(), 'selfman-runs-'));
  onTestFinished(() => rmSync(cache, { recursive: true }));

  const runs = new UnfinishedRuns(cache);
  await runs.add(process.pid);
  return { runs, cache, note: join(cache, 'unfinished', String(process.pid)) };
}

test.runIf(process.platform === 'linux')('a run of an earlier boot has ended, even if its id is in use', async () => {
  const { runs, note } = await runsWithNote();
  expect(readFileSync(note, 'utf8')).toMatch(/^[\da-f-]{36}$/);
  expect(runs.ended()).toEqual([]);

  writeFileSync(note, 'an earlier boot');
  expect(runs.ended()).toEqual([process.pid]);
});

test('a note without a boot id counts for this boot, and goes with its draft', async () => {
  const { runs, cache, note } = await runsWithNote();
  writeFileSync(note, '');
  writeFileSync(`${note}.new`, '');
  expect(runs.ended()).toEqual([]);

  runs.remove(process.pid);
  expect(readdirSync(join(cache, 'unfinished'))).toEqual([]);
});

test('the lock of an earlier boot goes at once, without a signal to the process that has its id', async () => {
  const { runs, cache, note } = await runsWithNote();
  writeFileSync(note, 'an earlier boot');

  const commands: string[] = [];
  const restic = async (words: readonly string[]): Promise<string> => {
    commands.push(words.join(' '));
    return words[0] === 'cat' ? JSON.stringify({ hostname: hostname(), pid: process.pid }) : 'a'.repeat(64);
  };
  await removeDeadLocks(restic, cache, runs, 0);

  expect(commands.filter((one) => one.startsWith('unlock'))).toEqual(['unlock --remove-all']);
});
