import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { program } from '../fixtures/peers/hostedApps.ts';
import { Processes, pause, run } from '../fixtures/peers/processes.ts';

/** Turns the backups of a system on. */
export async function backedUp(system: Processes, address?: string) {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-changes-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  const selfman = (...words: string[]) => run(process.execPath, [program, ...words, '--data', system.folder], 600_000);
  const repository = address ?? join(folder, 'restic');
  writeFileSync(join(folder, 'policy.yaml'), `backup:\n  repository: ${repository}\n`);
  await selfman('policy', 'set', join(folder, 'policy.yaml'));
  await selfman('backups', 'now');
  writeFileSync(join(folder, 'key.json'), await selfman('backups', 'key'));

  const restore = (at: string) => selfman('restore', '--store', 'local', '--at', at);
  const exported = async (): Promise<string> => {
    const path = join(folder, 'export.jsonl');
    rmSync(path, { force: true });
    await selfman('export', path);
    return readFileSync(path, 'utf8');
  };

  /** Returns when the repository has all changes so far. The refused restore uploads them first. */
  const saveChanges = () => expect(restore('2999-01-01')).rejects.toThrow('is in the future');

  return { selfman, restore, exported, saveChanges, repository, key: join(folder, 'key.json') };
}

export async function started(count: number): Promise<Processes> {
  const system = await Processes.start(count);
  onTestFinished(() => system.stop());
  await system.untilWhole();
  return system;
}

/** Returns a time that is clearly after all writes so far, and before the next. */
export async function now(): Promise<string> {
  await pause(50);
  const time = new Date().toISOString();
  await pause(50);
  return time;
}
