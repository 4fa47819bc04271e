import { appendFileSync, closeSync, constants, existsSync, mkdirSync, openSync, renameSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { privateDirectoryMode, privateFileMode } from './isolation/permissions.ts';
import { logBytesMax, logFilesMax } from './limits.ts';

/** The output of an instance, each line with its time, in a few files of limited size. */
export class InstanceLog {
  readonly #file: string;
  #bytes = 0;
  #isInLine = false;
  /** The reason why the newest output is missing; empty if none is. */
  #gap = '';

  constructor(file: string) {
    this.#file = file;
    this.#try(() => {
      mkdirSync(dirname(file), { recursive: true, mode: privateDirectoryMode });
      this.#bytes = existsSync(file) ? statSync(file).size : 0;
    });
  }

  /** Adds a line about the instance itself. */
  note(line: string): void {
    this.write(Buffer.from(`${this.#isInLine ? '\n' : ''}${line}\n`));
  }

  write(printed: Buffer): void {
    this.add(this.#withTimes(printed));
  }

  /** Adds lines that already begin with their times. */
  add(chunk: Buffer): void {
    this.#try(() => {
      if (this.#bytes + chunk.length > logBytesMax) this.#begin();
      if (this.#gap !== '') this.#append(`${new Date().toISOString()} Output is missing here: ${this.#gap}\n`);
      this.#gap = '';
      this.#append(chunk);
      this.#bytes += chunk.length;
    });
  }

  /** Returns the lines of all its files. */
  async *lines(): AsyncIterable<string> {
    for (let i = 0; i < logFilesMax; i++) {
      const text = await readFile(i === 0 ? this.#file : `${this.#file}.${i}`, 'latin1').catch(() => '');
      yield* text.split('\n');
    }
  }

  #append(data: string | Buffer): void {
    const { O_WRONLY, O_APPEND, O_CREAT, O_NOFOLLOW } = constants;
    const descriptor = openSync(this.#file, O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW, privateFileMode);
    try {
      appendFileSync(descriptor, data);
    } finally {
      closeSync(descriptor);
    }
  }

  /** Works on bytes: the output may have any encoding, and a chunk may end within a character. */
  #withTimes(printed: Buffer): Buffer {
    const begin = `${new Date().toISOString()} `;
    const text = printed.toString('latin1').replaceAll(/\n(?!$)/g, `\n${begin}`);
    const whole = this.#isInLine || text === '' ? text : begin + text;
    this.#isInLine = !text.endsWith('\n');
    return Buffer.from(whole, 'latin1');
  }

  /** A full disk must not stop an instance. The log notes the gap later. */
  #try(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.#gap = (error as Error).message;
    }
  }

  /** Rotates the files and drops the oldest. */
  #begin(): void {
    for (let i = logFilesMax - 2; i >= 0; i--) {
      const from = i === 0 ? this.#file : `${this.#file}.${i}`;
      if (existsSync(from)) renameSync(from, `${this.#file}.${i + 1}`);
    }
    this.#bytes = 0;
  }
}
