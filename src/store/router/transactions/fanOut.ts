import type { Range } from '../../../foundation/base/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import type { Failpoint } from '../../cell/index.ts';
import { type Answer, type Command, within } from '../../command/index.ts';
import { hasMoved } from '../pending.ts';
import type { Reply } from '../storePort.ts';

/** The services of the router that transactions over several cells need. */
export interface TransactionsHost {
  readonly address: Address;
  /** The monotonic clock, for deadlines. */
  readonly nowMs: number;
  /** The feature level that the system has reached. */
  readonly level: number;
  /** Log time as far as it is known here, in milliseconds since 1970. */
  readonly logMs: number;
  /** A cell did not vote because log time differs too much there: its log is at that version. */
  hear(version: number): void;
  /** A random number from 0 to below 1. */
  fraction(): number;
  newId(): string;
  after(delayMs: number, run: () => void): void;
  atTurnEnd(run: () => void): void;
  reach(failpoint: Failpoint): void;
  /** The parts of a range that each known cell holds; undefined if the cell of some key is unknown. */
  spans(range: Range): readonly Range[] | undefined;
  /** The cell that holds all of a range, as far as is known; empty if there is none. */
  cellOf(range: Range): string;
  /** Sends a command to one cell. If no single cell holds all its keys, the answer is the error `moved`. */
  ask(command: Command, deadlineMs: number, then: (reply: Reply) => void, storeEpoch?: number): void;
}

/** The spans between the first and the last of some ranges, each with the parts of the ranges that it contains. */
function piecesBySpan(host: Pick<TransactionsHost, 'spans'>, ranges: readonly Range[]): readonly Range[][] | undefined {
  const last = ranges.at(-1);
  if (last === undefined) return [];
  const spans = host.spans({ from: ranges[0]!.from, to: last.to });
  return spans?.map((span) => within(ranges, span)).filter((pieces) => pieces.length > 0);
}

/** Sends one command to every cell that holds some of the ranges, even if cells split meanwhile. */
export class FanOut {
  readonly #host: TransactionsHost;
  readonly #make: (pieces: readonly Range[]) => Command;
  readonly #deadlineMs: number;
  readonly #then: (answers: readonly Answer[] | undefined) => void;
  readonly #answers: Answer[] = [];
  #open = 0;
  #hasFailed = false;

  /** Calls `then` with all answers, or with undefined if a cell could not be asked. */
  constructor(
    host: TransactionsHost,
    make: (pieces: readonly Range[]) => Command,
    deadlineMs: number,
    then: (answers: readonly Answer[] | undefined) => void,
  ) {
    this.#host = host;
    this.#make = make;
    this.#deadlineMs = deadlineMs;
    this.#then = then;
  }

  begin(ranges: readonly Range[]): void {
    this.#open++;
    this.#askAll(ranges, 0);
    this.#close();
  }

  #askAll(ranges: readonly Range[], partsBefore: number): void {
    const parts = piecesBySpan(this.#host, ranges);
    // The answer said that no single cell holds the keys. If this peer still knows only one, it has to learn more
    // first.
    if (parts === undefined || parts.length <= partsBefore) {
      this.#hasFailed = true;
      return;
    }
    for (const pieces of parts) {
      this.#open++;
      this.#host.ask(this.#make(pieces), this.#deadlineMs, (reply) => {
        if (hasMoved(reply)) this.#askAll(pieces, 1);
        else if (reply.kind === 'done' && reply.answer.kind !== 'error') this.#answers.push(reply.answer);
        else this.#hasFailed = true;
        this.#close();
      });
    }
  }

  #close(): void {
    this.#open--;
    if (this.#open === 0) this.#then(this.#hasFailed ? undefined : this.#answers);
  }
}
