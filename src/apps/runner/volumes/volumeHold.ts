import type { Hold, HoldState, Volume } from '../../hosting/index.ts';
import type { VolumeParts } from './mountedVolume.ts';
import type { VolumeFiles } from './volumeFiles.ts';

/** The runner's part in a restore point of a mounted volume: it writes the cached pages before the device is held. */
export class VolumeHold {
  readonly #parts: VolumeParts;
  readonly #files: VolumeFiles;
  #begun: Pick<Hold, 'id' | 'phase'> | undefined;
  #prepared: HoldState | undefined;

  constructor(parts: VolumeParts, files: VolumeFiles) {
    this.#parts = parts;
    this.#files = files;
  }

  /** `taken`: the state in the volume process. */
  stateWith(taken: HoldState | undefined): HoldState | undefined {
    return taken !== undefined && taken.id === this.#prepared?.id ? { ...this.#prepared, ...taken } : this.#prepared;
  }

  follow(record: Volume): void {
    const { hold } = record;
    if (hold === undefined) this.#prepared = undefined;
    if (hold === undefined || (hold.id === this.#begun?.id && hold.phase === this.#begun.phase)) return;

    this.#begun = hold;
    this.#step(record, hold).catch(({ message }: Error) =>
      this.#report({ id: hold.id, stage: 'broken', problem: message }),
    );
  }

  async #step(record: Volume, { id, phase, comparesWith }: Hold): Promise<void> {
    if (phase === 'preparing') {
      const isUnchanged = comparesWith !== undefined && !(await this.#files.hasChangedSince(comparesWith));
      await this.#files.notePoint(id);
      this.#report({ id, stage: 'ready', ...(isUnchanged && { isUnchanged }) });
    } else if (phase === 'holding') {
      await this.#files.sync();
      this.#parts.process.takePoint(record, id);
    }
  }

  #report(state: HoldState): void {
    if (state.id !== this.#begun?.id) return;

    this.#prepared = state;
    this.#parts.context.changed();
  }
}
