import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { getSystemErrorName } from 'node:util';
import type { Range } from '../../../volume/index.ts';
import { puncherIdleMs } from '../limits.ts';

/** The number of the system call. arm64 and riscv64 share theirs. */
const fallocate = process.arch === 'x64' ? 285 : 47;
const punchHoleAndKeepSize = 3;

/** Replies to each line `PATH OFFSET LENGTH` with the number of the error, or 0. */
const program = `$| = 1;
while (<STDIN>) {
  my ($path, $offset, $length) = split;
  my $file;
  my $isDone = open($file, '+<', $path) && syscall(${fallocate}, fileno $file, ${punchHoleAndKeepSize}, $offset + 0, $length + 0) == 0;
  print $isDone ? 0 : $! + 0, "\\n";
}`;

let running: HolePuncher | undefined;

/** Frees a range of an open file. Unlike a name, its path in /proc ends with this process. */
export function punchHole(descriptor: number, range: Range): Promise<void> {
  if (running === undefined || running.isOver) running = new HolePuncher();

  return running.punch(`/proc/${process.pid}/fd/${descriptor}`, range);
}

/** Node has no such call, and a trim makes thousands. So one program makes them all, and ends when it is idle. */
class HolePuncher {
  readonly #child = spawn('perl', ['-e', program], { stdio: ['pipe', 'pipe', 'ignore'] });
  /** A file has one open call at most. */
  readonly #open: { resolve(): void; reject(error: Error): void }[] = [];
  readonly #idle = setTimeout(() => this.#endIfIdle(), puncherIdleMs);
  isOver = false;

  constructor() {
    this.#child.on('error', (error) => this.#fail(error));
    this.#child.on('close', () => this.#fail(new Error('the program that frees space has ended')));
    this.#child.stdin.on('error', () => this.#child.kill());

    createInterface(this.#child.stdout).on('line', (line) => this.#onReply(Number(line)));
  }

  punch(path: string, { offset, length }: Range): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#open.push({ resolve, reject });
      this.#child.stdin.write(`${path} ${offset} ${length}\n`);
    });
  }

  #onReply(errno: number): void {
    const call = this.#open.shift();
    this.#idle.refresh();
    if (errno === 0) return call?.resolve();

    const code = getSystemErrorName(-errno);
    call?.reject(Object.assign(new Error(`${code}: cannot free space in the image`), { code }));
  }

  #endIfIdle(): void {
    if (this.#open.length > 0) return;

    this.isOver = true;
    this.#child.stdin.end();
  }

  #fail(error: Error): void {
    this.isOver = true;
    for (const { reject } of this.#open.splice(0)) reject(error);
  }
}
