import { createReadStream, statSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { shellWord } from '../../foundation/base/index.ts';
import { Exit } from '../core/exit.ts';
import { chunkBytes, headBytes } from '../core/limits.ts';
import { PipeBuffer } from './pipeBuffer.ts';

/** A file or a pipe that a command reads twice: first to check it, then to use it. */
export class FileSource {
  /** Its name in messages. */
  readonly name: string;
  /** Undefined for standard input. */
  readonly #path: string | undefined;
  readonly #input: FileHandle | PipeBuffer;

  private constructor(path: string, input: FileHandle | PipeBuffer) {
    this.name = nameOf(path);
    this.#path = path === '-' ? undefined : path;
    this.#input = input;
  }

  /** `-` is standard input. */
  static async open(path: string): Promise<FileSource> {
    if (path === '-') return new FileSource(path, new PipeBuffer(process.stdin, nameOf(path)));
    try {
      const found = statSync(path);
      if (found.isDirectory()) throw new Exit(2, `${path} is a folder. Use a file in it.`);
      return new FileSource(
        path,
        found.isFile() ? await open(path, 'r') : new PipeBuffer(createReadStream(path), path),
      );
    } catch (error) {
      if (error instanceof Exit) throw error;
      const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
      throw new Exit(
        2,
        isMissing ? `There is no file ${path}.` : `${path} cannot be read: ${(error as Error).message}.`,
      );
    }
  }

  /** Whether it can be read twice without a copy on the disk. */
  async isRepeatable(): Promise<boolean> {
    return !(this.#input instanceof PipeBuffer) || this.#input.fitsInMemory();
  }

  /** The whole file, from the start. `isLast`: it is not read again after this. */
  async *chunks(isLast = false): AsyncGenerator<Buffer> {
    if (this.#input instanceof PipeBuffer) return yield* this.#input.chunks(isLast);
    for (let at = 0; ;) {
      const chunk = await this.#read(this.#input, at);
      if (chunk.length === 0) return;
      yield chunk;
      at += chunk.length;
    }
  }

  /** The first bytes of the file: at least 4 KiB, unless it is shorter. */
  async head(): Promise<Buffer> {
    let head = Buffer.alloc(0);
    for await (const chunk of this.chunks()) {
      head = Buffer.concat([head, chunk]);
      if (head.length >= headBytes) break;
    }
    return head;
  }

  /** The shell command that pipes this file through `filter` into a selfman command. */
  through(filter: string, command: string): string {
    const input = this.#path === undefined ? `... | ${filter}` : `${filter} < ${shellWord(this.#path)}`;
    return `${input} | selfman ${command} -`;
  }

  /** The shell command that passes this file to a selfman command. */
  to(command: string): string {
    return this.#path === undefined ? `... | selfman ${command} -` : `selfman ${command} ${shellWord(this.#path)}`;
  }

  async #read(file: FileHandle, at: number): Promise<Buffer> {
    try {
      const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(chunkBytes), 0, chunkBytes, at);
      return buffer.subarray(0, bytesRead);
    } catch (error) {
      throw new Exit(1, `${this.name} cannot be read: ${(error as Error).message}.`);
    }
  }

  close(): Promise<void> {
    return this.#input.close();
  }
}

function nameOf(path: string): string {
  return path === '-' ? 'The data from standard input' : path;
}
