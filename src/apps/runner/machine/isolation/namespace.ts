import { spawn } from 'node:child_process';
import { closeSync, openSync, readlinkSync } from 'node:fs';
import { probeMsMax } from '../limits.ts';
import { processWith } from '../processTable.ts';

/** A new namespace of Linux. Only an open file holds it, so a crash leaves nothing behind. */
export class Namespace {
  readonly #descriptor: number;
  /** Other programs of root enter it by this path. */
  readonly path: string;

  /** Blocks for a few milliseconds. `setUp` gets the ID of a process in it. Throws if the kernel refuses. */
  constructor(kind: 'user' | 'net', setUp?: (pid: number) => void) {
    const holder = spawn('unshare', [`--${kind}`, 'cat'], { stdio: ['pipe', 'ignore', 'ignore'] });
    holder.on('error', () => undefined);

    try {
      const pid = holder.pid ?? 0;
      waitUntilEntered(pid, kind);
      setUp?.(pid);
      this.#descriptor = openSync(`/proc/${pid}/ns/${kind}`, 'r');
    } finally {
      holder.stdin?.destroy();
    }

    this.path = `/proc/${process.pid}/fd/${this.#descriptor}`;
  }

  /** The namespace ends with its last process. */
  close(): void {
    closeSync(this.#descriptor);
  }
}

function waitUntilEntered(pid: number, kind: string): void {
  const own = readlinkSync(`/proc/self/ns/${kind}`);
  const endMs = performance.now() + probeMsMax;

  while (processWith(pid)?.isDead === false && performance.now() < endMs) {
    if (readlinkSync(`/proc/${pid}/ns/${kind}`) !== own) return;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
  }

  throw new Error(`this machine does not allow namespaces: unshare --${kind} fails`);
}
