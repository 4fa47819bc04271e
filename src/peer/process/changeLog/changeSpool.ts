import { existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { appendFile, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { usableSpaceIn } from '../../../foundation/base/index.ts';
import { type ChangeChunk, ChangeLog, type LogProgress } from '../../../store/state/index.ts';
import { bytesOfFile, chunksIn, frameOfChunk } from '../../backupFiles/index.ts';
import { scratchReserveBytes } from '../repository/index.ts';
import { spoolBytesMax, spoolFileBytes, spoolFlushMs, spoolQueueBytesMax } from './limits.ts';

interface SpoolFile {
  /** Its name. The numbers rise. */
  readonly number: number;
  bytes: number;
  /** The highest one of its chunks. Undefined until a file of an earlier run has been read. */
  version: number | undefined;
}

/**
 * The changes that the replicas of this peer have applied, until the repository has them. The files are not synced, and
 * no write waits for them (LOG-4). What is lost or dropped here usually exists at another peer.
 */
export class ChangeSpool {
  readonly log = new ChangeLog();
  readonly #folder: string;
  #files: SpoolFile[] = [];
  /** The file that gets the next chunks. */
  #open: SpoolFile | undefined;
  #lastNumber = 0;
  #queue: { frames: Buffer[]; bytes: number; version: number } | undefined;
  /** The end of the last work on the files. Such work takes turns. */
  #working: Promise<void> = Promise.resolve();
  #timer: NodeJS.Timeout | undefined;

  /** It records from the start if it did so before. */
  constructor(folder: string) {
    this.#folder = folder;
    if (!existsSync(folder)) return;

    const numbers = readdirSync(folder)
      .map(Number)
      .filter(Number.isInteger)
      .sort((a, b) => a - b);
    this.#files = numbers.map((number) => ({ number, bytes: statSync(this.#pathOf(number)).size, version: undefined }));
    this.#lastNumber = numbers.at(-1) ?? 0;
    this.start();
  }

  start(): void {
    if (this.#timer !== undefined) return;

    this.log.receiver = (chunk) => this.#add(chunk);
    this.#timer = setInterval(() => this.log.flush(), spoolFlushMs).unref();
  }

  /** Writes the last changes. The files stay for the next run. */
  async close(): Promise<void> {
    this.log.flush();
    this.log.receiver = undefined;
    clearInterval(this.#timer);
    this.#timer = undefined;
    await this.#working;
  }

  /** Ends the recording, and removes its files. */
  discard(): void {
    if (this.#timer === undefined) return;

    void this.close();
    this.#inTurn(async () => {
      this.#files = [];
      this.#open = undefined;
      await rm(this.#folder, { recursive: true, force: true });
    });
  }

  /** Removes the files that have only changes below this version. */
  trim(closedVersion: number): void {
    const [oldest] = this.#files;
    if (oldest === undefined || oldest === this.#open || (oldest.version ?? 0) >= closedVersion) return;

    this.#inTurn(async () => {
      for (let file = this.#files[0]; file !== undefined && file !== this.#open; file = this.#files[0]) {
        file.version ??= await this.#readVersion(file);
        if (file.version >= closedVersion) return;

        await this.#removeOldest();
      }
    });
  }

  /** Yields what it has after `progress`, up to the last applied entry, and moves that on. */
  async *chunksAfter(progress: LogProgress): AsyncGenerator<ChangeChunk> {
    this.log.flush();
    await this.#working;

    const { closedVersion } = progress;
    for (const { number } of this.#files.filter(({ version = Infinity }) => version >= closedVersion))
      for await (const chunk of chunksIn(bytesOfFile(this.#pathOf(number)))) yield* progress.take(chunk);
  }

  #add(chunk: ChangeChunk): void {
    if (this.#queue === undefined) this.#inTurn(() => this.#write());

    const queue = (this.#queue ??= { frames: [], bytes: 0, version: 0 });
    if (queue.bytes > spoolQueueBytesMax) return;

    const frame = frameOfChunk(chunk);
    queue.frames.push(frame);
    queue.bytes += frame.length;
    queue.version = Math.max(queue.version, chunk.last.version);
  }

  /** After a failure a file may end within a chunk, so the next chunks go to a new one. */
  #inTurn(work: () => Promise<void>): void {
    this.#working = this.#working.then(work).catch(() => {
      this.#open = undefined;
    });
  }

  async #write(): Promise<void> {
    const { frames, bytes, version } = this.#queue!;
    this.#queue = undefined;

    const file = this.#open !== undefined && this.#open.bytes < spoolFileBytes ? this.#open : await this.#openNext();
    if (file === undefined) return;

    file.bytes += bytes;
    file.version = Math.max(file.version ?? 0, version);
    await appendFile(this.#pathOf(file.number), frames.length === 1 ? frames[0]! : Buffer.concat(frames), {
      mode: 0o600,
    });
  }

  /** Returns undefined if the store needs the rest of the disk. */
  async #openNext(): Promise<SpoolFile | undefined> {
    this.#open = undefined;
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 });

    const used = (): number => this.#files.reduce((sum, { bytes }) => sum + bytes, 0);
    const room = used() + usableSpaceIn(await statfs(this.#folder)).freeBytes - scratchReserveBytes;
    const bytesMax = Math.min(spoolBytesMax, room) - spoolFileBytes;
    while (this.#files.length > 0 && used() > bytesMax) await this.#removeOldest();
    if (bytesMax < 0) return undefined;

    this.#open = { number: ++this.#lastNumber, bytes: 0, version: 0 };
    this.#files.push(this.#open);
    return this.#open;
  }

  #removeOldest(): Promise<void> {
    return rm(this.#pathOf(this.#files.shift()!.number), { force: true });
  }

  async #readVersion({ number }: SpoolFile): Promise<number> {
    let version = 0;
    for await (const { last } of chunksIn(bytesOfFile(this.#pathOf(number)))) version = Math.max(version, last.version);
    return version;
  }

  #pathOf(number: number): string {
    return join(this.#folder, String(number));
  }
}
