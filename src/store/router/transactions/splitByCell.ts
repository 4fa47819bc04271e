import {
  AssertionError,
  contains,
  enclosingRange,
  fullRange,
  intersection,
  type Key,
  must,
  type Range,
} from '../../../foundation/base/index.ts';
import {
  addIntegers,
  commandIn,
  footprintOfWork,
  type Integer,
  isDivisible,
  partOfRange,
  rangesOf,
  type SimpleAnswer,
  type SimpleCommand,
  type Work,
  within,
} from '../../command/index.ts';
import { joinResults, joinScores, joinStreams } from '../../state/index.ts';

/** One command of a transaction, or a part of it, with its index. */
export interface PlacedCommand {
  readonly place: number;
  readonly command: SimpleCommand;
}

/** The part of a transaction that one cell executes. */
export interface Part extends Omit<Work, 'commands'> {
  /** The participants in this cell. */
  readonly pieces: readonly Range[];
  readonly commands: readonly PlacedCommand[];
}

export interface PlacedAnswer extends PlacedCommand {
  readonly answer: SimpleAnswer;
}

/** A transaction divided by cell: its participants, and the part for each cell. */
export interface CellPlan {
  readonly participants: readonly Range[];
  readonly parts: readonly Part[];
}

/**
 * Divides a transaction by cell. `spansOf` returns the part of a range that each cell holds. The result is `unknown` if
 * the cell of some key is unknown, and `indivisible` if a command needs a single cell.
 */
export function planByCell(
  work: Work,
  spansOf: (range: Range) => readonly Range[] | undefined,
): CellPlan | 'unknown' | 'indivisible' {
  const needed = rangesOf(footprintOfWork(work));
  const [whole] = spanWithin(needed, fullRange);
  const spans = whole === undefined ? [] : spansOf(whole);
  if (spans === undefined) return 'unknown';
  const parts = divide(wholePart(work, needed), spans, spanWithin);
  return parts === undefined ? 'indivisible' : { participants: parts.map(({ pieces }) => pieces[0]!), parts };
}

/**
 * The participant in a span, if there is one: the range from the first key that the transaction needs there to the
 * last.
 */
function spanWithin(needed: readonly Range[], span: Range): Range[] {
  let whole: Range | undefined;
  for (const range of needed) {
    const part = intersection(range, span);
    if (part !== undefined) whole = whole === undefined ? part : enclosingRange(whole, part);
  }
  return whole === undefined ? [] : [whole];
}

export function wholePart(work: Work, pieces: readonly Range[]): Part {
  const { checks, ranges, commands } = work;
  return { pieces, checks, ranges, commands: commands.map((command, place) => ({ place, command })) };
}

/**
 * The parts of a transaction in each of the spans; undefined if a command needs a single cell. `piecesIn` returns the
 * pieces of the whole that lie in a span.
 */
export function divide(part: Part, spans: readonly Range[], piecesIn = within): Part[] | undefined {
  const isWhole = part.commands.every(({ command }) => isDivisible(command, spans));
  if (!isWhole || !part.ranges.every((range) => isCountable(range, part.checks, spans))) return undefined;

  const parts: Part[] = [];
  for (const span of spans) {
    const pieces = piecesIn(part.pieces, span);
    if (pieces.length > 0) parts.push(partIn(part, pieces, span));
  }

  return parts;
}

export function join(command: SimpleCommand, parts: readonly PlacedAnswer[]): SimpleAnswer {
  if (parts.length === 1) return parts[0]!.answer;
  const problem = parts.find(({ answer }) => answer.kind === 'error');
  if (problem !== undefined) return problem.answer;
  switch (command.kind) {
    case 'delete':
    case 'exists':
      return { kind: 'integer', value: parts.reduce((sum: Integer, { answer }) => plus(sum, answer), 0) };
    case 'getMany':
    case 'versions':
      return joinKeys(command, parts);
    case 'range':
      return joinRows(command, parts);
    case 'combine':
      return joinResults(command.how, parts);
    case 'combineScores':
      return joinScores(command, parts);
    case 'readStreams':
    case 'readGroup':
      return joinStreams(command, parts);
    case 'putMany':
      return parts[0]?.answer ?? { kind: 'ok', version: 0 };
    default:
      throw new AssertionError(`the ${parts.length} answers to ${command.kind} cannot be joined`);
  }
}

function plus(sum: Integer, answer: SimpleAnswer): Integer {
  return answer.kind === 'integer' ? must(addIntegers(sum, answer.value), 'the number of keys overflows') : sum;
}

function joinKeys(
  command: SimpleCommand & { kind: 'getMany' | 'versions' },
  parts: readonly PlacedAnswer[],
): SimpleAnswer {
  if (command.kind === 'versions') {
    const versions = new Map<Key, number>();
    for (const { command: one, answer } of parts) {
      if (one.kind === 'versions' && answer.kind === 'versions')
        one.keys.forEach((key, i) => void versions.set(key, answer.versions[i]!));
    }
    return { kind: 'versions', versions: command.keys.map((key) => must(versions.get(key), 'a key has no version')) };
  }
  const answers = new Map<Key, (SimpleAnswer & { kind: 'many' })['answers'][number]>();
  for (const { command: one, answer } of parts) {
    if (one.kind === 'getMany' && answer.kind === 'many')
      one.keys.forEach((key, i) => void answers.set(key, answer.answers[i]!));
  }
  return { kind: 'many', answers: command.keys.map((key) => must(answers.get(key), 'a key has no answer')) };
}

function joinRows(command: SimpleCommand & { kind: 'range' }, parts: readonly PlacedAnswer[]): SimpleAnswer {
  const lowest = ({ command: one }: PlacedAnswer): Key => (one.kind === 'range' ? one.from : '');
  const inOrder = [...parts].sort((a, b) => (lowest(a) < lowest(b) ? -1 : 1));
  if (command.isDown) inOrder.reverse();

  const rows: (SimpleAnswer & { kind: 'rows' })['rows'][number][] = [];
  let bytes = 0;
  for (const { answer } of inOrder) {
    if (answer.kind !== 'rows') continue;
    for (const row of answer.rows) {
      bytes += row.key.length + row.value.length;
      const isFull = rows.length >= command.rowsMax || (bytes > command.bytesMax && rows.length > 0);
      if (isFull) return { kind: 'rows', rows, more: true };
      rows.push(row);
    }
    if (answer.more) return { kind: 'rows', rows, more: true };
  }

  return { kind: 'rows', rows, more: false };
}

function partIn(part: Part, pieces: readonly Range[], span: Range): Part {
  const commands: PlacedCommand[] = [];
  for (const { place, command } of part.commands) {
    const own = commandIn(command, span);
    if (own !== undefined) commands.push({ place, command: own });
  }

  const ranges: RangeCheck[] = [];
  for (const range of part.ranges) {
    const own = rangeIn(range, part.checks, span);
    if (own !== undefined) ranges.push(own);
  }

  return { pieces, checks: part.checks.filter(({ key }) => contains(span, key)), ranges, commands };
}

type RangeCheck = Work['ranges'][number];

/**
 * Versions of different cells are not comparable, so a range check over several cells needs a check of each key in the
 * range.
 */
function isCountable(range: RangeCheck, checks: Work['checks'], spans: readonly Range[]): boolean {
  if (range.count === 0 || spans.filter((span) => intersection(range, span) !== undefined).length <= 1) return true;
  return checks.filter(({ key, version }) => version > 0 && contains(range, key)).length === range.count;
}

function rangeIn(range: RangeCheck, checks: Work['checks'], span: Range): RangeCheck | undefined {
  const own = partOfRange(range, span);
  if (own === undefined) return undefined;

  const isWhole = own.from === range.from && own.to === range.to;
  if (isWhole || range.count === 0) return { ...range, ...own };

  const held = checks.filter(({ key, version }) => version > 0 && contains(own, key));
  const newestVersion = held.reduce((newest, { version }) => Math.max(newest, version), 0);
  return { ...own, count: held.length, newestVersion };
}
