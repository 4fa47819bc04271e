import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { findProgram } from '../isolation/launcher.ts';
import { probeMsMax } from '../limits.ts';

/** `nft` prints nothing on success, so this query follows each line. */
const endQuery = 'describe meta skuid';
const endPattern = /datatype uid/;

export const missingNft = 'nft is missing (apt install nftables)';

export function findNft(): string | undefined {
  return findProgram('nft', ['/usr/sbin', '/sbin']);
}

/** A running `nft`, and thus the owner of its tables. It ends with this process. */
export class NftShell {
  readonly #child: ChildProcessByStdio<Writable, Readable, null>;
  readonly #lines: AsyncIterator<string>;

  /** Throws if `nft` is missing. */
  constructor(onEnd: () => void) {
    const nft = findNft();
    if (nft === undefined) throw new Error(missingNft);

    // With this home it stores no history.
    this.#child = spawn('/bin/sh', ['-c', 'exec "$0" --interactive 2>&1', nft], {
      env: { HOME: '/dev/null' },
      detached: true,
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    this.#child.once('error', onEnd).once('exit', onEnd);

    // A broken pipe means that it has ended, which `run` reports.
    this.#child.stdin.on('error', () => undefined);
    this.#lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]();
  }

  /** Runs commands as one transaction, and rejects with its first error. Calls must not overlap. */
  async run(commands: readonly string[]): Promise<void> {
    const timeout = setTimeout(() => this.close(), probeMsMax);
    this.#child.stdin.write(`${commands.join('; ')}\n${endQuery}\n`);

    const error = await this.#readError().finally(() => clearTimeout(timeout));
    if (error !== undefined) throw new Error(`nft fails with "${error}"`);
  }

  close(): void {
    this.#child.kill('SIGKILL');
  }

  async #readError(): Promise<string | undefined> {
    let error: string | undefined;
    let last = 'no output';

    for (let line = await this.#lines.next(); !line.done; line = await this.#lines.next()) {
      if (endPattern.test(line.value)) return error;

      error ??= /Error: (.*)/.exec(line.value)?.[1];
      last = line.value;
    }

    return error ?? last;
  }
}
