import type { PackedRelease } from '../workload/index.ts';

/** Installs releases that this peer may have to take over, one at a time. */
export class Standby {
  readonly #install: (packed: PackedRelease) => Promise<unknown>;
  readonly #onChange: () => void;
  /** Whether the installation succeeded, by the hash of the release. */
  readonly #results = new Map<string, boolean>();
  #wanted: readonly PackedRelease[] = [];
  #isBusy = false;

  constructor(install: (packed: PackedRelease) => Promise<unknown>, onChange: () => void) {
    this.#install = install;
    this.#onChange = onChange;
  }

  /** The hashes of the releases that can start at once. */
  get installed(): readonly string[] {
    return [...this.#results].flatMap(([files, isInstalled]) => (isInstalled ? [files] : []));
  }

  follow(wanted: readonly PackedRelease[]): void {
    this.#wanted = wanted;
    for (const known of this.#results.keys())
      if (wanted.every(({ files }) => files !== known)) this.#results.delete(known);
    const next = wanted.find(({ files }) => !this.#results.has(files));
    if (next !== undefined && !this.#isBusy) void this.#prepare(next);
  }

  /** A failure is not retried: the first instance tries again, and reports the reason. */
  async #prepare(packed: PackedRelease): Promise<void> {
    this.#isBusy = true;
    const [{ status }] = await Promise.allSettled([this.#install(packed)]);
    this.#results.set(packed.files, status === 'fulfilled');
    this.#isBusy = false;
    this.follow(this.#wanted);
    this.#onChange();
  }
}
