import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { Disk } from '../../bench/chaos/disk.mjs';

/** The image is sparse. A database moves only to a disk with more than 2 GB free. */
const diskBytes = 4 * 1024 ** 3;

/** A file system of its own, which can hang. */
export class FreezableDisk extends Disk {
  #freezer: ChildProcess | undefined;

  constructor(folder: string) {
    super(folder, true, diskBytes);
  }

  /** Blocks all writes to the disk. It thaws when a pipe closes, and so also if this process is killed. */
  async freeze(): Promise<void> {
    const script = 'trap "" PIPE; fsfreeze --freeze "$0" || exit; echo; read line; fsfreeze --unfreeze "$0"';
    const freezer = spawn('sh', ['-c', script, this.folder], {
      detached: true,
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    this.#freezer = freezer;

    await once(freezer.stdout, 'readable');
    if (freezer.stdout.read() === null) throw new Error(`Cannot freeze ${this.folder}.`);
  }

  async thaw(): Promise<void> {
    if (this.#freezer?.exitCode !== null) return;

    this.#freezer.stdin!.end();
    await once(this.#freezer, 'exit');
  }
}
