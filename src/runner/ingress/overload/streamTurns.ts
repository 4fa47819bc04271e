import type { Outcome } from '../backend.ts';
import type { RequestTracker } from '../requestTracker.ts';
import { isOver } from '../response.ts';
import { connectingMax } from './limits.ts';
import type { Passage, Send } from './passage.ts';

interface Line {
  connecting: number;
  readonly waiting: Set<() => void>;
}

/** Keeps one client from filling the queue for new streams to a peer, which all applications share. */
export class StreamTurns {
  readonly #tracker: RequestTracker;
  readonly #lines = new Map<string, Line>();

  /** `tracker`: that of the remote target, where waiting requests count as in flight. */
  constructor(tracker: RequestTracker) {
    this.#tracker = tracker;
  }

  async pass(passage: Passage, send: Send): Promise<Outcome> {
    const { client, response } = passage;
    const line = this.#lines.get(client) ?? { connecting: 0, waiting: new Set() };
    this.#lines.set(client, line);

    let hasTurn = line.connecting < connectingMax;
    if (hasTurn) line.connecting++;
    else hasTurn = await this.#waitForTurn(line, passage);

    const endTurn = (): void => {
      if (hasTurn) this.#passOn(client, line);
      hasTurn = false;
    };
    passage.onConnected = endTurn;

    try {
      return isOver(response) ? 'done' : await send(passage);
    } finally {
      endTurn();
    }
  }

  /** Resolves with false if the client leaves first. */
  async #waitForTurn({ waiting }: Line, { response }: Passage): Promise<boolean> {
    this.#tracker.inFlight++;

    const hasTurn = await new Promise<boolean>((resolve) => {
      const onTurn = (): void => resolve(true);
      waiting.add(onTurn);
      response.once('close', () => {
        waiting.delete(onTurn);
        resolve(false);
      });
    });

    this.#tracker.inFlight--;
    return hasTurn;
  }

  #passOn(client: string, line: Line): void {
    const [onTurn] = line.waiting;
    if (onTurn !== undefined) {
      line.waiting.delete(onTurn);
      return onTurn();
    }

    line.connecting--;
    if (line.connecting === 0) this.#lines.delete(client);
  }
}
