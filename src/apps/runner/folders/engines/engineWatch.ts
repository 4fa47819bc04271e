import { belongsToContainers } from '../../machine/index.ts';
import { engineSearchMs, engineSearchMsMax } from '../limits.ts';
import { type EngineFolder, findEngines } from './engineSearch.ts';

/** Keeps track of the databases in a folder. They appear soon after a start, so the pauses between searches grow. */
export class EngineWatch {
  readonly #files: string;
  readonly #onChange: () => void;
  #startedMs = performance.now();
  #searchedMs = Number.NEGATIVE_INFINITY;
  found: readonly EngineFolder[] = [];

  constructor(files: string, onChange: () => void) {
    this.#files = files;
    this.#onChange = onChange;
  }

  onStart(): void {
    this.#startedMs = performance.now();
  }

  searchIfDue(): void {
    const nowMs = performance.now();
    const pauseMs = Math.min(engineSearchMsMax, engineSearchMs + (nowMs - this.#startedMs) / 10);
    if (nowMs - this.#searchedMs < pauseMs) return;

    this.#searchedMs = Number.POSITIVE_INFINITY;
    void this.search();
  }

  async search(): Promise<readonly EngineFolder[]> {
    const found = await findEngines(this.#files, belongsToContainers(this.#files), this.found);
    if (found[0]?.engine !== this.found[0]?.engine) setImmediate(this.#onChange);

    this.#searchedMs = performance.now();
    this.found = found;
    return found;
  }
}
