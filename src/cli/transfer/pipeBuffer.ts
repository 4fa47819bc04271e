import { mkdtempSync, rmSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { Exit } from '../core/exit.ts';
import { chunkBytes, pipeMemoryBytesMax } from '../core/limits.ts';

/**
 * Makes a pipe readable more than once. It is read only as far as a reader has come, so an invalid beginning ends the
 * command. The first bytes stay in memory, later ones in a file that is already unlinked.
 */
export class PipeBuffer {
  readonly #name: string;
  readonly #pipe: Readable;
  readonly #input: AsyncIterator<Buffer>;
  readonly #memory: Buffer[] = [];
  #memoryBytes = 0;
  #file: FileHandle | undefined;
  #fileBytes = 0;

  constructor(pipe: Readable, name: string) {
    this.#name = name;
    this.#pipe = pipe;
    this.#input = pipe[Symbol.asyncIterator]();
  }

  /** Whether the whole input fits in memory. Reads until that is known. */
  async fitsInMemory(): Promise<boolean> {
    while (this.#memoryBytes < pipeMemoryBytesMax) if ((await this.#take(true)) === undefined) return true;
    return false;
  }

  /** The whole input. With `isLast` what is still in the pipe is not kept, and cannot be read again. */
  async *chunks(isLast: boolean): AsyncGenerator<Buffer> {
    yield* [...this.#memory];
    for (let at = 0; at < this.#fileBytes;) {
      const { buffer, bytesRead } = await this.#file!.read(Buffer.allocUnsafe(chunkBytes), 0, chunkBytes, at);
      yield buffer.subarray(0, bytesRead);
      at += bytesRead;
    }
    for (let chunk = await this.#take(!isLast); chunk !== undefined; chunk = await this.#take(!isLast)) yield chunk;
  }

  async close(): Promise<void> {
    this.#pipe.destroy();
    await this.#file?.close();
  }

  async #take(mustKeep: boolean): Promise<Buffer | undefined> {
    const { done, value } = await this.#input.next().catch((error: Error) => {
      throw new Exit(1, `${this.#name} cannot be read: ${error.message}.`);
    });
    if (done) return undefined;
    if (mustKeep) await this.#keep(value);
    return value;
  }

  async #keep(chunk: Buffer): Promise<void> {
    if (this.#memoryBytes < pipeMemoryBytesMax) {
      this.#memory.push(chunk);
      this.#memoryBytes += chunk.length;
      return;
    }
    try {
      this.#file ??= await unnamedFile();
      await this.#file.appendFile(chunk);
      this.#fileBytes += chunk.length;
    } catch (error) {
      const advice = 'Set TMPDIR to a folder with enough space';
      throw new Exit(1, `${this.#name} could not be saved in ${tmpdir()} (${(error as Error).message}). ${advice}.`);
    }
  }
}

/** A file that disappears with this process, even after a crash. */
async function unnamedFile(): Promise<FileHandle> {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-'));
  const file = await open(join(folder, 'input'), 'w+');
  rmSync(folder, { recursive: true });
  return file;
}
