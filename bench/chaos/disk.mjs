import { spawnSync } from 'node:child_process';
import {
  closeSync,
  mkdirSync,
  openSync,
  readdirSync,
  rmSync,
  statfsSync,
  statSync,
  truncateSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';

const defaultImageBytes = 640 * 1024 * 1024;
const fillBytes = 1024 * 1024;
const fillName = 'filling';

function run(command, ...words) {
  const { status, stderr } = spawnSync(command, words, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${command} ${words.join(' ')}: ${stderr.trim()}`);
}

/**
 * The storage for one peer's folder: its own file system, which can be filled up, if `isMounted`; otherwise a plain
 * folder.
 */
export class Disk {
  folder;
  #image;

  constructor(folder, isMounted, imageBytes = defaultImageBytes) {
    this.folder = folder;
    mkdirSync(folder, { recursive: true });
    if (!isMounted) return;
    this.#image = `${folder}.image`;
    closeSync(openSync(this.#image, 'w'));
    truncateSync(this.#image, imageBytes);
    run('mkfs.ext4', '-q', '-m', '0', this.#image);
    run('mount', '-o', 'loop', this.#image, folder);
  }

  /** The size of the peer's own files. */
  get bytes() {
    const paths = readdirSync(this.folder, { recursive: true, encoding: 'utf8' });
    const sizeOf = (path) => statSync(join(this.folder, path), { throwIfNoEntry: false })?.blocks * 512 || 0;
    return paths
      .filter((path) => path !== fillName && path !== 'lost+found')
      .reduce((sum, path) => sum + sizeOf(path), 0);
  }

  /** Takes all remaining space. */
  fill() {
    const path = join(this.folder, fillName);
    const { bavail, bsize } = statfsSync(this.folder);

    // Allocating is much cheaper than writing. If it runs out of space, it keeps what it got.
    spawnSync('fallocate', ['--length', String(bavail * bsize), path]);

    const file = openSync(path, 'a');
    let piece = Buffer.alloc(fillBytes);
    try {
      while (piece.length > 0) {
        try {
          writeSync(file, piece);
        } catch (error) {
          if (error.code !== 'ENOSPC') throw error;
          piece = piece.subarray(0, Math.floor(piece.length / 2));
        }
      }
    } finally {
      closeSync(file);
    }
  }

  /** Frees that space again. */
  relieve() {
    rmSync(join(this.folder, fillName), { force: true });
  }

  /** Deletes all data of the peer, as if the disk were new. */
  wipe() {
    for (const name of readdirSync(this.folder)) {
      if (name !== 'lost+found') rmSync(join(this.folder, name), { recursive: true, force: true });
    }
  }

  /** Unmounts the file system; its peer must have exited. The image stays for inspection. */
  unmount() {
    if (this.#image !== undefined) run('umount', this.folder);
  }

  remove() {
    this.unmount();
    rmSync(this.folder, { recursive: true, force: true });
    if (this.#image !== undefined) rmSync(this.#image);
  }
}
