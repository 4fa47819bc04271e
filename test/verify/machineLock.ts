import { once } from 'node:events';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';

/**
 * Keeps other runs of `verify` from starting until this process ends. They would slow each other down, and overwrite
 * each other's verdicts. A sandbox has its own temporary folder, and so its own lock.
 */
export async function lockMachine(): Promise<void> {
  // The kernel frees an abstract socket even if the process is killed.
  const server = createServer().listen(`\0selfman-verify:${tmpdir()}`).unref();

  await once(server, 'listening').catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EADDRINUSE') throw error;

    throw new Error('Another run of verify is active on this machine. Wait for that run, or stop it.');
  });
}
