import { previewFilesMs } from '../core/limits.ts';

/** The state of an application on this machine. `stopping`: its instances still run, although they are not wanted. */
export type LocalUse = 'wanted' | 'stopping' | 'none';

interface EndedPreviewsHost {
  useOf(app: string): LocalUse;
  removeFilesOf(app: string): void;
}

/** Removes the logs and the history of a preview after its end. If this peer misses that, they expire as usual. */
export class EndedPreviews {
  readonly #host: EndedPreviewsHost;
  #previews: ReadonlySet<string> = new Set();

  constructor(host: EndedPreviewsHost) {
    this.#host = host;
  }

  /** `previews`: the names of all that exist now. */
  follow(previews: readonly string[]): void {
    const before = this.#previews;
    this.#previews = new Set(previews);

    for (const app of before) if (!this.#previews.has(app)) this.#removeLater(app);
  }

  #removeLater(app: string): void {
    setTimeout(() => this.#remove(app), previewFilesMs).unref();
  }

  /** Another preview or application may have its name by now. */
  #remove(app: string): void {
    if (this.#previews.has(app)) return;

    const use = this.#host.useOf(app);
    if (use === 'stopping') this.#removeLater(app);
    if (use === 'none') this.#host.removeFilesOf(app);
  }
}
