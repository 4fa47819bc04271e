import { constants } from 'node:fs';
import { open } from 'node:fs/promises';

/** The values of one step. NaN: not measured. */
export type Row = readonly number[];

/**
 * A file of fixed slots. Step N, counted from 1970, is in slot N modulo the number of slots. A slot has the step, one
 * float for each metric and a checksum, each in four bytes, little-endian. Slots of other steps and damaged slots read
 * as missing, so the file needs no header, no sync and no recovery.
 */
export class RingFile {
  readonly #path: string;
  readonly #slots: number;
  readonly #metrics: number;
  readonly #slotBytes: number;

  constructor(path: string, slots: number, metrics: number) {
    this.#path = path;
    this.#slots = slots;
    this.#metrics = metrics;
    this.#slotBytes = 4 * (metrics + 2);
  }

  async write(step: number, row: Row): Promise<void> {
    const slot = Buffer.alloc(this.#slotBytes);
    slot.writeUInt32LE(step);
    for (const [i, value] of row.entries()) slot.writeFloatLE(value, 4 + 4 * i);
    slot.writeUInt32LE(checksumOf(slot), slot.length - 4);

    const file = await open(this.#path, constants.O_WRONLY | constants.O_CREAT, 0o600);
    try {
      await file.write(slot, 0, slot.length, (step % this.#slots) * slot.length);
    } finally {
      await file.close();
    }
  }

  /** Returns the rows of `count` steps, at most as many as there are slots. A file that cannot be read has none. */
  async read(firstStep: number, count: number): Promise<readonly (Row | undefined)[]> {
    const size = this.#slotBytes;
    const bytes = Buffer.alloc(count * size);
    await this.#fill(bytes, (firstStep % this.#slots) * size).catch(() => undefined);
    return Array.from({ length: count }, (_, i) =>
      this.#rowIn(bytes.subarray(i * size, (i + 1) * size), firstStep + i),
    );
  }

  async #fill(bytes: Buffer, offset: number): Promise<void> {
    const file = await open(this.#path, 'r');
    try {
      const beforeEnd = Math.min(bytes.length, this.#slots * this.#slotBytes - offset);
      await file.read(bytes, 0, beforeEnd, offset);
      if (beforeEnd < bytes.length) await file.read(bytes, beforeEnd, bytes.length - beforeEnd, 0);
    } finally {
      await file.close();
    }
  }

  #rowIn(slot: Buffer, step: number): Row | undefined {
    if (slot.readUInt32LE(0) !== step || slot.readUInt32LE(slot.length - 4) !== checksumOf(slot)) return undefined;
    const row: number[] = [];
    for (let i = 1; i <= this.#metrics; i++) row.push(slot.readFloatLE(4 * i));
    return row;
  }
}

/** FNV-1a of a slot without its last four bytes. */
function checksumOf(slot: Buffer): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < slot.length - 4; i++) hash = Math.imul(hash ^ slot[i]!, 0x01000193);
  return hash >>> 0;
}
