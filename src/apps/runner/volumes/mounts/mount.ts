import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { Duplex } from 'node:stream';
import { assert, attempt } from '../../../../foundation/base/index.ts';
import type { Volume } from '../../../hosting/index.ts';
import { type AttachOrder, sectorBytes } from '../../blocks/index.ts';
import type { StoreFolder } from '../../data/index.ts';
import { ErrorTail } from '../../machine/index.ts';
import { checkOutputLengthMax, releaseMsMax } from '../limits.ts';
import type { AttachedDevice, VolumeProcess } from '../volumeProcess.ts';
import { mountScript, trialScript } from './mountScript.ts';
import { environmentWith, type Variables } from './shell.ts';
import { type ExitVerdict, type TrialResult, verdictOf } from './trialResult.ts';

const labelLengthMax = 16;

/** The file system of a volume or a snapshot, from one mount to its end. A shell holds it, and cleans up after any crash. */
export class Mount {
  /** The root of the file system is its `base`. */
  readonly folder: StoreFolder;
  readonly term: number;
  readonly #device: AttachedDevice;
  readonly #lock: string;
  readonly #label: string;
  readonly #abort = new AbortController();
  #shell: { readonly input: Duplex; readonly ended: Promise<unknown> } | undefined;
  #loop: string | undefined;
  /** The start of the shell's error output. */
  #output = '';

  /** `point`: as in `AttachOrder`. */
  constructor(volumes: VolumeProcess, record: Volume, source: AttachOrder['source'], point?: string) {
    this.term = record.term;
    this.folder = volumes.places.mountOf(record, source);
    this.#lock = volumes.places.lockOf(record, source);
    this.#label = record.isNew && source === 'live' ? record.lineage.slice(0, labelLengthMax) : '';
    this.#device = volumes.attach(record, { source, point }, (problem) => this.#abort.abort(new Error(problem)));
  }

  /** Aborts, with an error, when the file system can no longer be used. */
  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  get devicePath(): string {
    return `/dev/${this.#loop}`;
  }

  /** The folder with the settings of the file system in the kernel. After its end, that may be another one's. */
  get settings(): string {
    assert(this.#loop !== undefined, 'only a mounted file system has settings');
    this.signal.throwIfAborted();

    return `/sys/fs/ext4/${this.#loop}`;
  }

  /** The same for the page cache of its device. */
  get cacheSettings(): string {
    return `/sys/block/${basename(this.settings)}/bdi`;
  }

  /** Waits for the first flush, and mounts. `newBytes`: the size of a new file system. The caller closes it in any case. */
  async open(newBytes = 0, undoFile = ''): Promise<void> {
    const blocks = Math.floor(newBytes / sectorBytes);

    this.#loop = await this.#start(mountScript, { label: this.#label, blocks, undo: undoFile });
  }

  /** Checks the file system of a trial. `seconds`: the time for all its metadata, or 0. The caller closes it in any case. */
  async check(seconds: number): Promise<TrialResult> {
    const verdict = (await this.#start(trialScript, { seconds })) as ExitVerdict;
    this.#shell?.input.end();
    await this.#shell?.ended;

    return { verdict: verdictOf(verdict, this.#output), output: this.#output };
  }

  /** Starts the shell, and returns the first line that it prints. */
  async #start(script: string, settings: Variables): Promise<string> {
    const { path: file, pid, attached } = this.#device;
    await this.#unlessAborted(attached);

    const variables = { ...settings, file, pid, point: this.folder.base };
    // As no descendant of the peer, it also outlives a kill of all those.
    const shell = spawn('setsid', ['--fork', 'flock', '--no-fork', this.#lock, '/bin/sh', '-euc', script], {
      cwd: '/',
      env: environmentWith(variables),
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    });

    const errors = new ErrorTail([]);
    const ended = new Promise((resolve) => shell.once('close', resolve).once('error', resolve));
    shell.stderr?.on('data', (chunk: Buffer) => {
      errors.append(chunk);
      this.#output = (this.#output + chunk).slice(0, checkOutputLengthMax);
    });
    void ended.then(() => this.#abort.abort(new Error(errors.explain('its mount has ended'))));
    this.#shell = { ended, input: (shell.stdio[3] as Duplex).on('error', () => undefined) };

    const line = await this.#unlessAborted(new Promise((resolve) => shell.stdout?.once('data', resolve)));
    return String(line).trim();
  }

  /** After an error the file system is read-only. The check before the next mount decides what follows. */
  checkErrors(): void {
    const count = Number(attempt(() => readFileSync(`${this.settings}/errors_count`, 'utf8')));

    if (count > 0) this.#abort.abort(new Error('its file system has found an error'));
  }

  /** Gives up all writes that are not synced, and frees those who wait for them. */
  disconnect(): void {
    this.#device.disconnect();
  }

  /** Syncs and unmounts. That waits while the volume stalls, until `disconnect`. */
  async close(): Promise<void> {
    if (this.#shell === undefined) this.disconnect();

    this.#shell?.input.end();
    await this.#shell?.ended;
    await this.#device.release(releaseMsMax);
  }

  #unlessAborted<T>(step: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.signal.throwIfAborted();
      this.signal.addEventListener('abort', () => reject(this.signal.reason));
      void step.then(resolve);
    });
  }
}
