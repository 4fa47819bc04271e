import { execFile } from 'node:child_process';
import { chmod, mkdtemp, rename, rm, statfs, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { failure, type Result, success } from '../../base/index.ts';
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
    await rename(draft, target);
    return installed;
  } finally {
    await rm(draft, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** Thousands of file operations would hold up the peer, so another process does them. */
function runInstaller(draft: string, { mayFetch, signal }: InstallOptions): Promise<Result<undefined, string>> {
  const words = [program, draft, ...(mayFetch ? ['fetch'] : [])];

  return new Promise((resolve) => {
    execFile(process.execPath, words, { signal, timeout: installMsMax }, (error, reason, errors) => {
      if (error === null) resolve(success(undefined));
      else resolve(failure(reason.trim() || (errorLineIn(errors) ?? 'the installation was interrupted')));
    });
  });
}
