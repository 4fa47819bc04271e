import type { Range } from '../../../foundation/base/index.ts';
import {
  type Answer,
  addIntegers,
  type Command,
  databaseOfRange,
  type Integer,
  type RowAnswer,
} from '../../command/index.ts';
import type { Call, Reply } from '../storePort.ts';

/** A command that can be sent to one cell after the other. */
export type TourCommand = Extract<Command, { kind: 'range' | 'count' | 'countCell' | 'clear' | 'clearCell' }>;

/** The services of the router that this class needs. */
interface CellByCellHost {
  /** The first part of the range that a single cell holds, as far as is known; the last part if `isDown`. */
  firstPart(range: Range, isDown: boolean): Range;
  /** Sends the command for one part, and calls `then` with the reply. */
  ask(command: Command, then: (reply: Reply) => void): void;
}

export function runsCellByCell(command: Command): command is TourCommand {
  const { kind } = command;
  return kind === 'range' || kind === 'count' || kind === 'countCell' || kind === 'clear' || kind === 'clearCell';
}

/**
 * Executes a command over many cells by asking one after the other. Each answers with its state at that time, so the
 * result is no snapshot, unlike that of a transaction. Keys that existed all the time are included, and keys that never
 * existed are not.
 */
export class CellByCell {
  readonly #call: Call;
  readonly #command: TourCommand;
  readonly #host: CellByCellHost;
  readonly #done: (reply: Reply) => void;
  /** The cells of other databases are skipped (DB-2). */
  readonly #database: number;
  #rest: Range | undefined;
  #rows: RowAnswer[] = [];
  #bytes = 0;
  #count: Integer = 0;
  #isBegun = false;

  constructor(call: Call, command: TourCommand, whole: Range, host: CellByCellHost, done: (reply: Reply) => void) {
    this.#call = call;
    this.#command = command;
    this.#rest = whole;
    this.#database = databaseOfRange(whole);
    this.#host = host;
    this.#done = done;
  }

  /** Asks the next cell, or replies. */
  next(): void {
    const rest = this.#rest;
    if (rest === undefined) return this.#answer(this.#whole(false));

    const isDown = this.#command.kind === 'range' && this.#command.isDown;
    const part = this.#host.firstPart(rest, isDown);
    this.#rest = restOf(rest, part, isDown);
    if (databaseOfRange(part) !== this.#database) return this.next();
    this.#host.ask(this.#partOf(part), (reply) => this.#take(reply));
  }

  #partOf({ from, to }: Range): Command {
    const { kind } = this.#command;
    switch (kind) {
      case 'range': {
        const { rowsMax, bytesMax } = this.#command;
        const left = { rowsMax: rowsMax - this.#rows.length, bytesMax: Math.max(0, bytesMax - this.#bytes) };
        return { ...this.#command, from, to, ...left };
      }
      case 'count':
      case 'countCell':
        return { kind: 'countCell', from, to };
      case 'clear':
      case 'clearCell':
        return { kind: 'clearCell', from, to };
    }
  }

  #take(reply: Reply): void {
    const { answer } = reply.kind === 'done' ? reply : { answer: undefined };
    switch (answer?.kind) {
      case 'rows':
        this.#rows.push(...answer.rows);
        for (const { key, value } of answer.rows) this.#bytes += key.length + value.length;
        if (answer.more || this.#isFull()) return this.#answer(this.#whole(answer.more || this.#rest !== undefined));
        break;
      case 'integer':
        this.#count = addIntegers(this.#count, answer.value) ?? this.#count;
        break;
      case 'ok':
        break;
      case 'notDone':
        return this.#done(reply);
      default:
        return this.#fail(reply);
    }
    this.#isBegun = true;
    this.next();
  }

  #isFull(): boolean {
    if (this.#command.kind !== 'range') return false;
    return this.#rows.length >= this.#command.rowsMax || this.#bytes >= this.#command.bytesMax;
  }

  /** Some cells may have been cleared already: a refusal would wrongly mean that nothing happened. */
  #fail(reply: Reply): void {
    const isWrite = this.#command.kind === 'clear' || this.#command.kind === 'clearCell';
    if (!isWrite || !this.#isBegun) return this.#done(reply);
    this.#answer({ kind: 'error', problem: 'partly', text: 'some cells were cleared and others were not: try again' });
  }

  #whole(more: boolean): Answer {
    if (this.#command.kind === 'range') return { kind: 'rows', rows: this.#rows, more };
    if (this.#command.kind === 'clear' || this.#command.kind === 'clearCell') return { kind: 'ok', version: 0 };
    return { kind: 'integer', value: this.#count };
  }

  #answer(answer: Answer): void {
    this.#done({ kind: 'done', tag: this.#call.tag, answer });
  }
}

function restOf(range: Range, part: Range, isDown: boolean): Range | undefined {
  if (isDown) return part.from > range.from ? { from: range.from, to: part.from } : undefined;
  if (part.to === undefined || part.to === range.to) return undefined;
  return { from: part.to, to: range.to };
}
