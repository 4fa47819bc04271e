import { IntMap } from '../../../foundation/base/index.ts';

const none: readonly number[] = [];

/** The open calls of one order: each call must look as if it was made when the previous one had finished. */
interface Line {
  /** The numbers of open writes, in order. */
  readonly writes: number[];
  /** The numbers of unanswered reads, in order. */
  readonly reads: number[];
  /** The answer to one of the reads came before that of an earlier one, and was dropped. */
  isOvertaken: boolean;
  /** The log index of the state from which the last answer came. */
  index: number;
}

/**
 * Keeps the order of calls that are in flight to one cell at the same time. Messages may be lost or rejected one by
 * one, so a later call may arrive before an earlier one. The cell does not execute a write that arrives before the one
 * that it must follow. A read whose answer overtook that of an earlier read is sent again.
 */
export class CallOrders {
  readonly #lines = new IntMap<Line>();

  /** Adds a call. Returns the number of the open write that a write must follow; 0 if there is none. */
  begin(order: number, sequence: number, isRead: boolean): number {
    if (order === 0) return 0;

    let line = this.#lines.get(order);
    if (line === undefined) {
      line = { writes: [], reads: [], isOvertaken: false, index: 0 };
      this.#lines.set(order, line);
    }

    if (isRead) {
      line.reads.push(sequence);
      return 0;
    }

    const after = line.writes.at(-1) ?? 0;
    line.writes.push(sequence);
    return after;
  }

  /** The last open write before that one, which it must follow; 0 if there is none. */
  before(order: number, sequence: number): number {
    return this.#lines.get(order)?.writes.findLast((one) => one < sequence) ?? 0;
  }

  firstWrite(order: number): number | undefined {
    return this.#lines.get(order)?.writes[0];
  }

  /** The numbers of the open writes of an order, sorted. */
  writesOf(order: number): readonly number[] {
    return [...(this.#lines.get(order)?.writes ?? [])];
  }

  readsOf(order: number): readonly number[] {
    return this.#lines.get(order)?.reads ?? none;
  }

  /** Removes the unanswered reads of an order, and returns their numbers in the order of the calls. */
  takeReads(order: number): readonly number[] {
    const line = this.#lines.get(order);
    if (line === undefined) return none;

    line.isOvertaken = false;
    if (line.writes.length === 0) this.#lines.delete(order);
    return line.reads.splice(0);
  }

  /** Whether the answer to a read comes before that of an earlier one: then it is not valid. */
  overtakes(order: number, sequence: number): boolean {
    const line = this.#lines.get(order);
    if (line === undefined || line.reads[0] === sequence) return false;
    line.isOvertaken = true;
    return true;
  }

  /**
   * Whether an answer is from an older state than the last one: it was read before that and arrived after it, and is
   * requested again.
   */
  isOlder(order: number, index: number): boolean {
    const line = this.#lines.get(order);
    if (line === undefined) return false;
    if (index < line.index) return true;
    line.index = index;
    return false;
  }

  /** A read is sent again with another number. */
  renumber(order: number, sequence: number, next: number): void {
    const reads = this.#lines.get(order)?.reads ?? [];
    const at = reads.indexOf(sequence);
    if (at >= 0) reads[at] = next;
  }

  /**
   * A call has ended. Returns the reads after it if one of them overtook it. All of them must be sent again with new
   * numbers, because answers in flight may be older than the answer to this call.
   */
  end(order: number, sequence: number, isRead: boolean): readonly number[] {
    const line = this.#lines.get(order);
    if (line === undefined) return none;

    let again = none;
    if (isRead) {
      const isFirst = line.reads[0] === sequence;
      take(line.reads, sequence);
      if (isFirst && line.isOvertaken) {
        again = [...line.reads];
        line.isOvertaken = false;
      }
    } else {
      take(line.writes, sequence);
    }

    if (line.writes.length === 0 && line.reads.length === 0) this.#lines.delete(order);
    return again;
  }
}

/** The first one is the most likely. */
function take(numbers: number[], one: number): void {
  const at = numbers[0] === one ? 0 : numbers.indexOf(one);
  if (at === 0) numbers.shift();
  else if (at > 0) numbers.splice(at, 1);
}
