import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { type Mutation, mutate } from './workshop.ts';

const run = promisify(execFile);
const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
const msMax = 300_000;
/** A mutant may make a case wait forever. A case that is merely slow must not count as a catch. */
const caseMsMin = 20_000;
const slownessMax = 3;

/** A copy of the source and its tests, in which one file at a time is wrong. */
export class Sandbox {
  readonly #folder = mkdtempSync(join(tmpdir(), 'selfman-sandbox-'));
  /** The run of each story without a mutation. */
  readonly #controls = new Map<string, Promise<{ readonly holds: boolean; readonly ms: number }>>();

  open(): void {
    for (const part of ['src', 'test', 'package.json', 'vitest.config.ts']) {
      cpSync(join(root, part), join(this.#folder, part), { recursive: true });
    }
    symlinkSync(join(root, 'node_modules'), join(this.#folder, 'node_modules'));
  }

  close(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Whether the tests of a file in `src/` all pass, with a mutation where one is given. */
  async holds(story: string, mutation?: Mutation): Promise<boolean> {
    if (!this.#controls.has(story)) this.#controls.set(story, this.#control(story));
    const { holds, ms } = await this.#controls.get(story)!;

    return mutation === undefined ? holds : this.#wrong(story, mutation, Math.max(caseMsMin, slownessMax * ms));
  }

  async #control(story: string) {
    const beganMs = Date.now();
    const holds = await this.#run(story);

    return { holds, ms: Date.now() - beganMs };
  }

  async #wrong(story: string, mutation: Mutation, caseMsMax: number): Promise<boolean> {
    const file = join(this.#folder, 'src', mutation.file);
    const right = readFileSync(file, 'utf8');
    writeFileSync(file, mutate(mutation, right));
    try {
      return await this.#run(story, ['--testTimeout', String(caseMsMax), '--bail', '1'], msMax + caseMsMax);
    } finally {
      writeFileSync(file, right);
    }
  }

  /** Exit code 1 says that a test failed; anything else is no verdict. */
  async #run(story: string, options: readonly string[] = [], timeout = msMax): Promise<boolean> {
    const words = [
      join(root, 'node_modules/vitest/vitest.mjs'),
      'run',
      '--project=unit',
      '--project=slow',
      '--project=isolated',
      join('src', story),
    ];
    return run(process.execPath, [...words, ...options], { cwd: this.#folder, timeout }).then(
      () => true,
      (error: { readonly code?: unknown; readonly stdout?: string }) => {
        if (error.code !== 1 || !error.stdout?.includes('Tests ')) throw error;
        return false;
      },
    );
  }
}
