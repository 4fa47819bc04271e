import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { attempt } from '../../../foundation/base/index.ts';
import { roomBytesMin, type Volume } from '../../hosting/index.ts';
import { blocksName, ReplacedBlocks } from '../blocks/index.ts';
import { StoreFolder } from '../data/index.ts';
import { spaceOf } from '../machine/index.ts';
import { fullCheckSecondsMax } from './limits.ts';
import type { VolumeParts } from './mountedVolume.ts';
import { Mount } from './mounts/mount.ts';
import { runScript } from './mounts/shell.ts';
import { findingIn, type TrialResult } from './mounts/trialResult.ts';

/** Decides whether the primary may mount its copy. It writes nothing to the volume (VOL-13). */
export class FileSystemCheck {
  readonly #parts: VolumeParts;
  readonly #record: Volume;
  readonly #point: string | undefined;
  readonly #base: string;
  readonly #replaced: ReplacedBlocks;
  readonly #abort = new AbortController();

  /** `point`: the restore point to which the volume is about to return. */
  constructor(parts: VolumeParts, record: Volume, point?: string) {
    this.#point = point;
    this.#parts = parts;
    this.#record = record;
    this.#base = new StoreFolder(parts.context.stores, record).base;
    this.#replaced = new ReplacedBlocks(this.#base);
  }

  /** Rejects with the finding if it may not. Returns an undo file if `e2fsck` is to repair the file system. */
  async run(): Promise<string | undefined> {
    const { verdict, output } = await this.#runTrial();
    this.#abort.signal.throwIfAborted();
    if (verdict === 'clean') return undefined;

    const finding = findingIn(output);
    const isMountable = verdict !== 'unmountable';
    const isShared = await this.#parts.process.judge(this.#record, isMountable, this.#abort.signal);
    if (!isShared || !isMountable)
      throw new Error(`its file system is damaged (${finding}). ${this.#nextStep(isShared)}`);

    this.#log(`The file system has errors, and no copy is known to be better. e2fsck says:\n${output.trim()}`);
    if (verdict === 'repairable') return this.#prepareRepair(finding, output);

    if (this.#replaced.lastIncident === undefined)
      attempt(() => this.#replaced.addIncident(`its file system has errors: ${finding}`, output));
    return undefined;
  }

  cancel(): void {
    this.#abort.abort(new Error('its check was interrupted'));
  }

  /** With checksums each later read finds its own damage, so a failover need not wait for all metadata. */
  async #runTrial(): Promise<TrialResult> {
    const { process } = this.#parts;
    const { hasChecksums, defect } = process.stateOf(this.#record.id);
    const usualSeconds = hasChecksums ? 0 : fullCheckSecondsMax;

    const mount = new Mount(process, this.#record, 'trial', this.#point);
    this.#abort.signal.addEventListener('abort', () => mount.disconnect());

    try {
      return await mount.check(defect === 'rejected' ? Number.POSITIVE_INFINITY : usualSeconds);
    } finally {
      await mount.close();
    }
  }

  #nextStep(isShared: boolean): string {
    const { name } = this.#record;
    const restore = `selfman backups restore --folder ${name}`;
    if (isShared) return `All copies are kept. Restore a backup: ${restore}`;

    const promote = `selfman apps promote ${name} PEER --lose-commits`;
    return `The other copies differ or do not answer, and all are kept. Start any missing peer, or choose a copy: ${promote}`;
  }

  /** VOL-15: the blocks of files that `e2fsck` removes are soon used again, so the whole image is kept if it fits. */
  async #prepareRepair(finding: string, output: string): Promise<string> {
    const { context, process } = this.#parts;
    const place = this.#replaced.addIncident(`e2fsck has changed its file system: ${finding}`, output);
    if (place === undefined) throw new Error(`it needs repairs too often (${finding}). ${this.#nextStep(true)}`);

    const { bytes } = process.stateOf(this.#record.id).figures;
    if (spaceOf(context.stores).free > 2 * (bytes + roomBytesMin)) await this.#keepImage(place);
    else this.#log('The disk has no room for the former image. Later writes may destroy files that e2fsck removes.');

    this.#log(`e2fsck repairs the file system. What it overwrites stays for a day in ${place}`);
    return join(place, 'undo');
  }

  /** A failure removes the entry: nothing was repaired, so it must not count against the limit. */
  async #keepImage(place: string): Promise<void> {
    const script = 'cd "$place"; cp --sparse=always "$image" draft; sync draft; mv draft image; sync . ..';
    const image = join(this.#base, blocksName, 'image');

    try {
      await runScript(this.#parts.context.machine, script, { place, image }, this.#abort.signal);
    } catch (error) {
      await rm(place, { recursive: true, force: true });
      throw error;
    }
  }

  #log(line: string): void {
    this.#parts.context.log(this.#record.name, Buffer.from(`${line}\n`));
  }
}
