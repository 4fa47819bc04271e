import { readFileSync, statSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { attempt, usableSpaceIn } from '../../../foundation/base/index.ts';
import { publishFile } from '../../../foundation/disk/index.ts';
import { dayMs, diskSampleDays, diskSamplesPerDay } from '../../health/index.ts';
import { diskSamplesBytesMax } from './limits.ts';

const samplesMax = diskSampleDays * diskSamplesPerDay;

/** Samples the free space of a data folder by uptime. The file has no times, so reboots and clock steps do no harm. */
export class DiskSamples {
  /** Free bytes, the newest last. */
  values: readonly number[];
  readonly #folder: string;
  readonly #path: string;
  readonly #timer: NodeJS.Timeout;

  constructor(folder: string) {
    this.#folder = folder;
    this.#path = join(folder, 'free-space.json');
    this.values = attempt(() => readSamples(this.#path)) ?? [];
    this.#timer = setInterval(() => void this.take(), dayMs / diskSamplesPerDay).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** A sample that cannot be written, as on a full disk, is written with the next one. */
  async take(): Promise<void> {
    const counts = await statfs(this.#folder).catch(() => undefined);
    if (counts === undefined || counts.blocks === 0) return;

    this.values = [...this.values, usableSpaceIn(counts).freeBytes].slice(-samplesMax);
    await publishFile(this.#path, JSON.stringify(this.values), 0o600).catch(() => undefined);
  }
}

/** A damaged file throws, or counts as empty. */
function readSamples(path: string): readonly number[] {
  if (statSync(path).size > diskSamplesBytesMax) return [];

  const stored: unknown = JSON.parse(readFileSync(path, 'utf8'));
  const isValid = Array.isArray(stored) && stored.every((one) => Number.isSafeInteger(one) && one >= 0);
  return isValid ? stored.slice(-samplesMax) : [];
}
