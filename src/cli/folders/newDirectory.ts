import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { attempt } from '../../foundation/base/index.ts';
import { publish } from '../../foundation/disk/index.ts';
import { Exit } from '../core/exit.ts';

/** Makes a directory appear whole or not at all. `fill` gets a scratch directory, and must create `files` in it. */
export async function writeNewDirectory(directory: string, fill: (scratch: string) => Promise<void>): Promise<void> {
  const target = resolve(directory);
  if (directory === '' || (existsSync(target) && attempt(() => readdirSync(target).length) !== 0))
    throw new Exit(1, `Nothing was written: ${target} is no empty directory. Name a new one.`);

  let scratch: string | undefined;
  try {
    mkdirSync(dirname(target), { recursive: true });
    scratch = mkdtempSync(`${target}.partial-`);

    await fill(scratch);
    await publish(join(scratch, 'files'), target);
  } catch (error) {
    throw error instanceof Exit ? error : new Exit(1, `Nothing was written: ${(error as Error).message}.`);
  } finally {
    if (scratch !== undefined) rmSync(scratch, { recursive: true, force: true });
  }
}
