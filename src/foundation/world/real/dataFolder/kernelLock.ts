import { readdirSync, readFileSync, statSync } from 'node:fs';
import { attempt } from '../../../base/index.ts';

/**
 * Finds out whether this process holds a kernel lock on a file. It asks for the locks of one descriptor: reading the
 * list of the whole machine, /proc/locks, stops the thread for milliseconds.
 */
export class KernelLock {
  readonly #path: string;
  #descriptor: string | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /** Never true on platforms without /proc. */
  isHeld(): boolean {
    const { ino } = statSync(this.#path);
    if (this.#descriptor !== undefined && listsLock(this.#descriptor, ino)) return true;
    const isOfFile = (one: string): boolean => attempt(() => statSync(`/proc/self/fd/${one}`).ino) === ino;
    this.#descriptor = attempt(() => readdirSync('/proc/self/fd'))?.find((one) => isOfFile(one) && listsLock(one, ino));
    return this.#descriptor !== undefined;
  }
}

/** A lock is a line `lock: ... PROCESS DEVICE:INODE FROM TO`. The descriptor may be closed by now. */
function listsLock(descriptor: string, inode: number): boolean {
  const info = attempt(() => readFileSync(`/proc/self/fdinfo/${descriptor}`, 'latin1')) ?? '';
  return info.split('\n').some((line) => line.startsWith('lock:') && line.includes(`:${inode} `));
}
