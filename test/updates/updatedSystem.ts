import { join } from 'node:path';
import { expect } from 'vitest';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

export const operationMsMax = 1_800_000;

/** Sets a policy with backups, a window that is always open, and further lines. */
export async function setPolicy({ first, folder }: TestBed, rest: string): Promise<string> {
  const common = `backup: { repository: ${join(folder, 'repository')} }\nmaintenance: { window: "00:00-24:00" }\n`;
  writeFiles(first.home, { 'policy.yaml': common + rest });

  return first.selfman('policy set policy.yaml');
}

/** Returns the output of a command, after the word `Failed` if it has. */
export async function outputOf(machine: Machine, words: string): Promise<string> {
  const output = await machine
    .selfman(`${words} 2>&1`, operationMsMax)
    .catch(({ message }: Error) => `Failed: ${message}`);
  console.log(`$ selfman ${words}\n${output}`);

  return output;
}

/** Waits until no application, data or restore point of a rehearsal is left. */
export async function untilRehearsalsAreGone(machine: Machine): Promise<void> {
  await eventually(async () => {
    for (const words of ['apps', 'apps data', 'points'])
      expect(await machine.selfman(words)).not.toContain('rehearsal-');
  }, 120_000);
}
