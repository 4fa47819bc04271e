import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';

const lastId = '/proc/sys/kernel/ns_last_pid';

/**
 * Versions up to 0.6.0 start a container with mounts only if a process has the number 3. On a server that is a thread of
 * the kernel. A sandbox has none, so it gets a process that ends with it.
 */
export function standInForKernelThread(): void {
  if (existsSync('/proc/3')) return;

  const script = `read last < ${lastId}; echo 2 > ${lastId}; sleep infinity & echo $last > ${lastId}`;
  execFileSync('bash', ['-ec', script], { stdio: 'ignore' });
}
