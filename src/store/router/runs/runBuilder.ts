import { levelFor } from '../../../foundation/base/index.ts';
import { isDivisible, rangeOf, type SimpleCommand } from '../../command/index.ts';
import { problemOf } from '../../state/index.ts';
import {
  contestedRoundTripsMin,
  runAnswerWeight,
  runBytesMax,
  runCellsMax,
  runCommandsMax,
  runPatienceMsMin,
  runRoundTripsMin,
  runSilenceMsMax,
  runStretchMax,
} from '../limits.ts';
import { keysOf } from '../ordering/keyUses.ts';
import type { Destination, Pending } from '../pending.ts';
import type { Routes } from '../routing/routes.ts';
import { commandsOf, type Run } from './run.ts';

/** Commands that join no run. */
const loneKinds = new Set<SimpleCommand['kind']>([
  // Their results depend on their cell, their caller or the room in the answer.
  'count',
  'countLowest',
  'wait',
  'renew',
  'readGroup',
  'readStreams',
  // A vote would have to list a whole collection.
  'rename',
  'copy',
  'combineInto',
  'combineScoresInto',
  'keepSelected',
]);

/** Alone, such a command looks up the members of a small input. In a run each cell would return its whole part. */
function canProbe(command: SimpleCommand): boolean {
  return (command.kind === 'combine' || command.kind === 'combineScores') && command.how !== 'union';
}

/** Collects the first waiting calls of an order for as long as they fit one run. */
export class RunBuilder {
  readonly #routes: Routes;
  readonly #nowMs: number;
  readonly #calls: Pending[] = [];
  readonly #commands: SimpleCommand[] = [];
  readonly #cells = new Set<string>();
  #bytes = 0;
  #deadlineMs = Number.POSITIVE_INFINITY;
  #hasWrites = false;
  /** The round trips of these calls without a run. */
  #roundTrips = 0;
  #lastDestination: Destination = 'none yet';
  /** How many of the latest calls have the same cell, and how many only read. */
  #cellStretch = 0;
  #readStretch = 0;

  constructor(routes: Routes, nowMs: number) {
    this.#routes = routes;
    this.#nowMs = nowMs;
  }

  /** False if the run ends before this call. */
  add(pending: Pending, destination: Destination): boolean {
    const commands = commandsOf(pending.call.command);
    if (!this.#mayJoin(pending, commands) || !this.#hasRoom(pending, commands)) return false;
    if (!this.#addCells(pending, commands, destination)) return false;

    this.#calls.push(pending);
    for (const command of commands) this.#commands.push(command);
    this.#bytes += bytesOf(pending);
    this.#deadlineMs = Math.min(this.#deadlineMs, pending.deadlineMs);
    this.#hasWrites ||= !pending.isRead;
    this.#readStretch = pending.isRead ? this.#readStretch + 1 : 0;
    this.#countRoundTrips(destination);
    return true;
  }

  /** Undefined if the calls are faster one cell after the other. */
  build(isContested: boolean): Run | undefined {
    const roundTripsMin = isContested && this.#hasWrites ? contestedRoundTripsMin : runRoundTripsMin;
    if (this.#roundTrips < roundTripsMin) return undefined;

    return {
      calls: this.#calls,
      commands: this.#commands,
      cells: [...this.#cells].sort(),
      isRead: !this.#hasWrites,
      bytes: this.#bytes,
      deadlineMs: this.#deadlineMs,
      storeEpoch: this.#calls[0]!.call.storeEpoch,
    };
  }

  #mayJoin(pending: Pending, commands: readonly SimpleCommand[]): boolean {
    if (pending.call.isOrderedByKey || pending.deadlineMs - this.#nowMs < runPatienceMsMin) return false;

    // The short timeout of another call would give up eventual writes too (TX-23).
    const first = this.#calls[0] ?? pending;
    if (first.call.isAcknowledged !== pending.call.isAcknowledged) return false;
    if (first.call.storeEpoch !== pending.call.storeEpoch) return false;

    return commands.length > 0 && keysOf(pending) !== undefined && !commands.some(({ kind }) => loneKinds.has(kind));
  }

  #hasRoom(pending: Pending, commands: readonly SimpleCommand[]): boolean {
    if (this.#commands.length + commands.length > runCommandsMax) return false;
    if (this.#bytes + bytesOf(pending) > runBytesMax || this.#cellStretch >= runStretchMax) return false;

    // A run with a write takes all its reads through the logs.
    if (pending.isRead && !this.#hasWrites) return true;
    return this.#readStretch < runStretchMax;
  }

  #addCells(pending: Pending, commands: readonly SimpleCommand[], destination: Destination): boolean {
    if (destination === 'none yet') return false;
    if (destination !== 'many cells') return this.#addCell(destination.cell);

    if (commands.some(canProbe)) return false;

    const spans = this.#routes.spans(rangeOf(pending.call.command)!);
    if (spans === undefined || !commands.every((command) => isDivisible(command, spans))) return false;
    if (problemOf({ checks: [], ranges: [], commands }, levelFor.runs) !== undefined) return false;
    return keysOf(pending)!.every((key) => this.#addCell(this.#routes.cellAt(key)));
  }

  #addCell(cell: string): boolean {
    if (this.#cells.has(cell)) return true;

    const route = this.#routes.get(cell);
    const isServing = route !== undefined && !route.hint.isFull && this.#nowMs - route.answeredMs <= runSilenceMsMax;
    if (!isServing || this.#cells.size >= runCellsMax) return false;

    this.#cells.add(cell);
    return true;
  }

  /** A call over several cells counts twice, because it is a transaction with or without a run. */
  #countRoundTrips(destination: Destination): void {
    if (destination !== 'many cells' && destination === this.#lastDestination) {
      this.#cellStretch++;
      return;
    }

    this.#roundTrips += destination === 'many cells' ? 2 : 1;
    this.#lastDestination = destination;
    this.#cellStretch = 1;
  }
}

function bytesOf({ command, call }: Pending): number {
  return command.length + runAnswerWeight * (call.meanAnswerBytes ?? 0);
}
