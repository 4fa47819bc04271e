import { fileBytes } from '../limits.ts';

/** A change of a volume. Its copies replicate a log of these. */
export type VolumeChange =
  | { readonly kind: 'write' }
  | { readonly kind: 'take' | 'revert'; readonly point: string }
  | { readonly kind: 'remove'; readonly points: readonly string[] }
  | { readonly kind: 'install'; readonly restore: string; readonly files: readonly number[] };

/** The files and the points of a volume after a log. A file is the entry of the ledger that has written it. */
export class VolumeContent {
  files: readonly number[] = [];
  /** By id, the oldest first. */
  readonly points = new Map<string, readonly number[]>();
  /** The id of the last restore from a backup. */
  installed: string | undefined;
  readonly #log: readonly number[];
  readonly #changes: ReadonlyMap<number, VolumeChange>;
  #position = 0;

  /** `changes`: by their entries. Other entries are flushes without a change. */
  constructor(log: readonly number[], changes: ReadonlyMap<number, VolumeChange>) {
    this.#log = log;
    this.#changes = changes;
    this.update();
  }

  /** By id: the space for the files that were written between a point and the next one. */
  get pointBytes(): Record<string, number> {
    const states = [...this.points.values(), this.files];
    const bytesAfter = (i: number): number => Math.abs(states[i + 1]!.length - states[i]!.length) * fileBytes;

    return Object.fromEntries([...this.points.keys()].map((id, i) => [id, bytesAfter(i)]));
  }

  /** Applies the entries that the log has got since the last call. */
  update(): void {
    for (const entry of this.#log.slice(this.#position)) this.#apply(entry, this.#changes.get(entry));

    this.#position = this.#log.length;
  }

  #apply(entry: number, change: VolumeChange | undefined): void {
    switch (change?.kind) {
      case 'write':
        this.files = [...this.files, entry];
        break;
      case 'take':
        this.points.set(change.point, this.files);
        break;
      case 'revert':
        this.files = this.points.get(change.point)!;
        break;
      case 'remove':
        for (const point of change.points) this.points.delete(point);
        break;
      case 'install':
        this.files = change.files;
        this.installed = change.restore;
        break;
    }
  }
}
