import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, rm, statfs, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { failure, type Result, success } from '../../foundation/base/index.ts';
import { publish } from '../../foundation/disk/index.ts';
import { packageArchive } from '../folder/index.ts';
import { errorLineIn } from './errorLine.ts';
import { freeBytesMin, installMsMax } from './limits.ts';
import { inspectPackage } from './packageFile.ts';

const program = fileURLToPath(new URL('../../../dist/peer/installer/installerMain.js', import.meta.url));

interface InstallOptions {
  readonly mayFetch: boolean;
  readonly signal: AbortSignal;
}

/** Installs a package as the folder `target`, which appears only when it is complete. Rejects if the disk fails. */
export async function install(
  packed: Uint8Array,
  target: string,
  options: InstallOptions,
): Promise<Result<undefined, string>> {
  const contents = await inspectPackage(packed);
  if (!contents.ok) return failure(`the file ${contents.error}`);

  const { bavail, bsize } = await statfs(dirname(target));
  if (bavail * bsize < freeBytesMin + contents.value.unpackedBytes)
    return failure('its disk has less than 1 GiB to spare');

  const draft = await mkdtemp(join(dirname(target), 'draft-'));
  try {
    await writeFile(join(draft, packageArchive), packed, { mode: 0o600 });
    const installed = await runInstaller(draft, options);
    if (!installed.ok) return installed;

    await chmod(draft, 0o755);
    await publish(draft, target);
    return installed;
  } finally {
    await rm(draft, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** Thousands of file operations would hold up the peer, so another process does them. */
async function runInstaller(draft: string, { mayFetch, signal }: InstallOptions): Promise<Result<undefined, string>> {
  const words = [program, draft, ...(mayFetch ? ['fetch'] : [])];
  const child = spawn(process.execPath, words, { detached: true, stdio: ['ignore', 'pipe', 'pipe'] });

  // The process group includes npm.
  const kill = (): void => {
    const isRunning = child.pid !== undefined && child.exitCode === null && child.signalCode === null;
    if (isRunning) process.kill(-child.pid!, 'SIGKILL');
  };
  const timeout = setTimeout(kill, installMsMax);
  signal.addEventListener('abort', kill);
  if (signal.aborted) kill();

  try {
    const [[code], reason, errors] = await Promise.all([once(child, 'exit'), text(child.stdout), text(child.stderr)]);
    if (code === 0) return success(undefined);

    return failure(reason.trim() || (errorLineIn(errors) ?? 'the installation was interrupted'));
  } finally {
    clearTimeout(timeout);
    signal.removeEventListener('abort', kill);
  }
}
