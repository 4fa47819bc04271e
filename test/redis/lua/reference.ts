import { execFileSync } from 'node:child_process';

const driver = 'io.write(assert(loadstring(io.read("*a"), "@user_script"))())';

/** Returns the string that a chunk returns in Debian's lua5.1. */
export function referenceOutput(chunk: string): string {
  const input = Buffer.from(chunk, 'latin1');
  return execFileSync('lua5.1', ['-e', driver], { input, encoding: 'latin1', maxBuffer: 1 << 26, timeout: 20_000 });
}
