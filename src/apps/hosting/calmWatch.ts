import { type RecordClient, type RecordRange, RecordWatch } from '../../store/records/index.ts';
import { calmAfterMs, watchingPeersMax } from './limits.ts';

export interface CalmWatchHost {
  readonly records: RecordClient;
  /** A monotonic clock. */
  nowMs(): number;
  /** Called soon after one of the records has changed. */
  onChange(): void;
}

/** Tells a loop when it may slow down: nothing has happened for a while, and a change of its records would wake it. */
export class CalmWatch {
  readonly #host: CalmWatchHost;
  readonly #watches: readonly RecordWatch[];
  #newsMs: number;

  constructor(host: CalmWatchHost, sources: readonly RecordRange<unknown>[]) {
    const onChange = (): void => {
      this.noteNews();
      host.onChange();
    };

    this.#host = host;
    this.#newsMs = host.nowMs();
    this.#watches = sources.map((source) => new RecordWatch(host.records, source, onChange));
  }

  get isCalm(): boolean {
    return this.#watches.every(({ isOpen }) => isOpen) && this.#host.nowMs() - this.#newsMs >= calmAfterMs;
  }

  /** Called in each pass. In a large system each change would wake all peers, so those only poll. */
  follow(hasWork: boolean, peers: number): void {
    for (const watch of this.#watches) watch.follow(hasWork && peers <= watchingPeersMax);
  }

  noteNews(): void {
    this.#newsMs = this.#host.nowMs();
  }
}
