import { inspect } from 'node:util';
import type { Scheduler } from '../../virtualTime/index.ts';
import { values } from '../callable/values.ts';
import { callablePrefix, labelOf, type Turn } from '../core/index.ts';
import { traceLinesMax, traceValueLengthMax } from './limits.ts';

interface Line {
  readonly atMs: number;
  readonly process: string;
  /** It is formatted only for a failure. */
  readonly text: () => string;
  /** The id of the call, message or timer, for a run of its handler. */
  readonly invocation?: string;
}

/** The last handlers, errors and faults of a run. */
export class Trace {
  readonly #scheduler: Scheduler;
  readonly #lines: Line[] = [];
  #dropped = 0;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  note(process: string, text: string): void {
    this.#add({ process, text: () => text });
  }

  noteHandler(process: string, turn: Turn): void {
    const { id, handler, args } = turn.invocation;
    const label = labelOf(turn.address);
    const cause = this.#lines.some(({ invocation }) => invocation === id) ? `${causeOf(turn)}, again` : causeOf(turn);

    const text = (): string => `${label}: ${handler}(${argumentsIn(args)}) [${cause}]`;
    this.#add({ process, text, invocation: id });
  }

  toString(): string {
    const width = Math.max(...this.#lines.map(({ process }) => process.length));
    const lines = this.#lines.map(
      ({ atMs, process, text }) => `${new Date(atMs).toISOString()}  ${process.padEnd(width)}  ${text()}`,
    );

    if (this.#dropped > 0) lines.unshift(`(${this.#dropped} earlier lines)`);
    return lines.join('\n');
  }

  #add(line: Omit<Line, 'atMs'>): void {
    this.#lines.push({ ...line, atMs: this.#scheduler.nowMs });
    if (this.#lines.length <= traceLinesMax) return;

    this.#lines.shift();
    this.#dropped++;
  }
}

/** The id of a message is its key. */
export function causeOf({ invocation: { kind, id } }: Turn): 'call' | 'message' | 'timer' {
  return kind === 'call' && id.startsWith(callablePrefix) ? 'message' : kind;
}

function argumentsIn(encoded: string): string {
  const given = values.decode(encoded) as unknown[];
  const shown = given.slice(0, given.findLastIndex((value) => value !== undefined) + 1);
  const text = shown.map((value) => inspect(value, { breakLength: Infinity })).join(', ');

  return text.length > traceValueLengthMax ? `${text.slice(0, traceValueLengthMax)}...` : text;
}
