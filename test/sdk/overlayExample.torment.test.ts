import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { installPackage } from '../fixtures/packedPackage.ts';

/** The example waits four times for at most 90 s, and then fails with its own message. */
const runMsMax = 400_000;

test(
  'the overlay example runs 100 nodes from the packed tarball',
  async ({ signal }) => {
    const folder = mkdtempSync(join(tmpdir(), 'selfman-overlay-example-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    expect(installPackage(folder).map(({ path }) => path)).toContain('examples/overlay/main.mts');
    const main = 'node_modules/selfman/examples/overlay/main.mjs';
    const { stdout } = await promisify(execFile)(process.execPath, [main], { cwd: folder, signal });
    const steps = ['ring', 'size', 'lookups', 'range query', 'area query', 'cut', 'merge', 'lookups'];
    expect(stdout.match(/^[^:\n]+(?=:)/gm)).toEqual(steps);
    expect(stdout).toContain('merge: one ring of 100 nodes');
  },
  runMsMax,
);
