import { enclosingRange, type Range } from '../../../foundation/base/index.ts';
import { type Command, within } from '../../command/index.ts';
import { finishPatienceMs, gatheredMax } from '../limits.ts';
import { hasMoved } from '../pending.ts';
import type { Reply } from '../storePort.ts';
import { FanOut, type TransactionsHost } from './fanOut.ts';

/** A message for all cells that hold these pieces, which do not overlap and are sorted. */
interface OutcomeMessage {
  readonly pieces: readonly Range[];
}

/** A message that was sent with others, and the number of cells that have not answered yet. */
interface Open<T> {
  readonly item: T;
  cells: number;
  hasFailed: boolean;
}

interface Share<T> {
  readonly open: Open<T>;
  readonly pieces: readonly Range[];
}

interface OutcomeBatcherOptions<T> {
  /** How long the first message waits for more. */
  readonly waitMs: number;
  /** The maximum wait while earlier messages are unanswered: the busier the cells, the larger the batches. */
  readonly busyWaitMs: number;
  /** Builds one command for the cell that holds the range, from all its messages. */
  make(items: readonly T[], within: Range): Command;
  /** All cells with pieces of the message have received it, or some cell could not be asked. */
  done(item: T, isHeard: boolean): void;
}

/**
 * Sends messages to cells, with one command for all messages to the same cell. No caller waits for them, so a
 * transaction costs a part of a command instead of one command for each cell. If a cell was split meanwhile, its
 * messages are sent separately.
 */
export class OutcomeBatcher<T extends OutcomeMessage> {
  readonly #host: TransactionsHost;
  readonly #options: OutcomeBatcherOptions<T>;
  #waiting: T[] = [];
  /** The number of messages that were sent and are not done. */
  #underWay = 0;
  /** When the first waiting message was added. */
  #sinceMs = 0;
  /** The number of batches so far: a timer from before the last one is ignored. */
  #turn = 0;

  constructor(host: TransactionsHost, options: OutcomeBatcherOptions<T>) {
    this.#host = host;
    this.#options = options;
  }

  add(item: T): void {
    this.#waiting.push(item);
    if (this.#waiting.length > 1) return;
    const { waitMs, busyWaitMs } = this.#options;
    this.#sinceMs = this.#host.nowMs;
    this.#flushIn(this.#underWay === 0 ? waitMs : busyWaitMs);
  }

  /** Sends the waiting messages at once, because another transaction needs the locked keys. */
  hurry(): void {
    if (this.#waiting.length > 0) this.#flush();
  }

  #flushIn(afterMs: number): void {
    const turn = this.#turn;
    this.#host.after(afterMs, () => {
      if (turn === this.#turn) this.#flush();
    });
  }

  #flush(): void {
    const shares = new Map<string, Share<T>[]>();
    const all = this.#waiting.map((item): Open<T> => ({ item, cells: 1, hasFailed: false }));
    this.#waiting = [];
    this.#turn++;
    this.#underWay += all.length;
    for (const open of all) this.#share(open, shares);

    for (const own of shares.values()) {
      for (let i = 0; i < own.length; i += gatheredMax) this.#say(own.slice(i, i + gatheredMax));
    }

    for (const open of all) this.#close(open);
  }

  /** Assigns a message to the cells that hold its pieces. */
  #share(open: Open<T>, shares: Map<string, Share<T>[]>): void {
    let { pieces } = open.item;
    let cells = pieces.map(this.#host.cellOf);
    // Fast path: usually each piece lies in a single cell.
    if (cells.includes('')) {
      pieces = this.#dividedOf(open);
      cells = pieces.map(this.#host.cellOf);
    }

    let last = '';
    let own: Range[] = [];
    for (let i = 0; i < pieces.length; i++) {
      const piece = pieces[i]!;
      const cell = cells[i]!;
      if (cell === last) {
        own.push(piece);
        continue;
      }

      last = cell;
      own = [piece];

      const known = shares.get(cell);
      if (known === undefined) shares.set(cell, [{ open, pieces: own }]);
      else known.push({ open, pieces: own });
      open.cells++;
    }
  }

  /** The pieces of a message, split at the borders of cells. */
  #dividedOf(open: Open<T>): readonly Range[] {
    const { pieces } = open.item;
    const spans = this.#host.spans(hullOf(pieces));
    if (spans === undefined) open.hasFailed = true;
    return (spans ?? []).flatMap((span) => within(pieces, span));
  }

  #say(shares: readonly Share<T>[]): void {
    let whole = hullOf(shares[0]!.pieces);
    for (const { pieces } of shares) whole = enclosingRange(whole, hullOf(pieces));

    const items = shares.map(({ open }) => open.item);
    const command = this.#options.make(items, whole);
    this.#host.ask(command, this.#deadlineMs, (reply) => {
      for (const share of shares) {
        if (hasMoved(reply)) this.#sayAlone(share);
        else this.#answered(share.open, isHeard(reply));
      }
    });
  }

  #sayAlone({ open, pieces }: Share<T>): void {
    const make = (some: readonly Range[]): Command => this.#options.make([open.item], hullOf(some));
    new FanOut(this.#host, make, this.#deadlineMs, (answers) => this.#answered(open, answers !== undefined)).begin(
      pieces,
    );
  }

  #answered(open: Open<T>, isHeard: boolean): void {
    if (!isHeard) open.hasFailed = true;
    this.#close(open);
  }

  #close(open: Open<T>): void {
    open.cells--;
    if (open.cells > 0) return;
    this.#options.done(open.item, !open.hasFailed);
    this.#underWay--;
    if (this.#underWay > 0 || this.#waiting.length === 0) return;
    this.#flushIn(Math.max(0, this.#options.waitMs - (this.#host.nowMs - this.#sinceMs)));
  }

  get #deadlineMs(): number {
    return this.#host.nowMs + finishPatienceMs;
  }
}

function isHeard(reply: Reply): boolean {
  return reply.kind === 'done' && reply.answer.kind !== 'error';
}

/** The range from the start of the first piece to the end of the last. */
function hullOf(pieces: readonly Range[]): Range {
  return pieces.length === 1 ? pieces[0]! : { from: pieces[0]!.from, to: pieces.at(-1)!.to };
}
