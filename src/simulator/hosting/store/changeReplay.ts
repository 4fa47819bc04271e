import { type ChangeChunk, ChangeLog, type LogPlace } from '../../../store/state/index.ts';
import type { Node } from './consensusModel.ts';

/** The change log of a cell. Each replica gets it late, and after a crash goes on where its journal has ended. */
export class ChangeReplay {
  readonly log = new ChangeLog();
  readonly #chunks: ChangeChunk[] = [];
  /** The number of chunks that each replica has applied. */
  readonly #applied = new Map<Node, number>();

  constructor() {
    this.log.receiver = (chunk) => this.#chunks.push(chunk);
  }

  /** The end of the log; undefined for the cell of the records, which has none. */
  get place(): LogPlace | undefined {
    this.log.flush();

    return this.#chunks.at(-1)?.last;
  }

  /** Each flush of the peer's own log then gets the chunks that its replica can have by now. */
  connect(node: Node, own: ChangeLog): void {
    const flush = (): void => {
      if (!node.isReachable) return;

      this.log.flush();
      for (const chunk of this.#chunks.slice(this.#applied.get(node))) own.receiver?.(chunk);
      this.#applied.set(node, this.#chunks.length);
    };

    own.open.add({ flush });
  }
}
