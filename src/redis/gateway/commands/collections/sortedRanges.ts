import type { Key } from '../../../../foundation/base/index.ts';
import type { Selection, Span } from '../../../../store/command/index.ts';
import { type CommandEntry, entriesOf, twoKeys } from '../../commandEntry.ts';
import { ask, type Failure, fail, notAnInteger, type Plan, syntaxError } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt } from '../numbers.ts';
import { renderAnswer } from '../render.ts';
import { plansOf } from './collectionPlans.ts';
import { renderNames } from './collectionRender.ts';
import { renderScored } from './memberRender.ts';
import { boundAt, notARange } from './scores.ts';

type By = Span['kind'];

const entry = entriesOf('sorted-set');
const { read, edit } = plansOf('sortedSet');
const notAnItem = fail('ERR min or max not valid string range item');

/** Ranges of sorted sets: by rank, by score, by name. */
export const sortedRangeCommands: readonly CommandEntry[] = [
  entry('zrange', -4, 'readonly', '1.2.0', 'Returns a range of members of a sorted set.', (request) =>
    planRange(request, {}),
  ),
  entry(
    'zrangestore',
    -5,
    'write denyoom',
    '6.2.0',
    'Stores a range of members of a sorted set in a key.',
    planStore,
    twoKeys,
  ),
  range('zrevrange', '1.2.0', 'places', true),
  range('zrangebyscore', '1.0.5', 'scores', false),
  range('zrevrangebyscore', '2.2.0', 'scores', true),
  range('zrangebylex', '2.8.9', 'names', false),
  range('zrevrangebylex', '2.8.9', 'names', true),
  ...between('zcount', '2.0.0', 'zremrangebyscore', '1.2.0', 'scores'),
  ...between('zlexcount', '2.8.9', 'zremrangebylex', '2.8.9', 'names'),
  entry('zremrangebyrank', 4, 'write', '2.0.0', 'Removes a range of members from a sorted set.', (request) =>
    planRemove(request, 'places'),
  ),
];

function range(name: string, since: string, by: By, isDown: boolean): CommandEntry {
  const summary = `Returns a range of members of a sorted set${isDown ? ', highest first' : ''}.`;
  return entry(name, -4, 'readonly', since, summary, (request) => planRange(request, { by, isDown }));
}

function between(count: string, sinceCount: string, remove: string, sinceRemove: string, by: By): CommandEntry[] {
  return [
    entry(
      count,
      4,
      'readonly fast',
      sinceCount,
      'Returns the number of members in a range of a sorted set.',
      (request) => {
        const span = spanAt(request, 2, by, false);
        if (isFailure(span)) return span;
        return read(request, { kind: 'countIn', span });
      },
    ),
    entry(remove, 4, 'write', sinceRemove, 'Removes a range of members from a sorted set.', (request) =>
      planRemove(request, by),
    ),
  ];
}

function planRemove(request: Request, by: By): Plan {
  const span = spanAt(request, 2, by, false);
  if (isFailure(span)) return span;
  return edit(request, { kind: 'removeIn', span });
}

function planRange(request: Request, fixed: Fixed): Plan {
  const wanted = wantedOf(request, 2, fixed, true);
  if ('kind' in wanted) return wanted;
  const { selection, withScores } = wanted;
  const at = { kind: 'selected', selection } as const;
  return read(request, at, withScores ? renderScored : renderNames);
}

function planStore(request: Request): Plan {
  const wanted = wantedOf(request, 3, {}, false);
  if ('kind' in wanted) return wanted;
  const command = {
    kind: 'keepSelected',
    key: request.key(2),
    selection: wanted.selection,
    to: request.key(1),
  } as const;
  return ask(command, renderAnswer);
}

/** Options that the command name implies. */
interface Fixed {
  readonly by?: By;
  readonly isDown?: boolean;
}

interface Options {
  by: By | undefined;
  isDown: boolean | undefined;
  withScores: boolean;
  limit: { readonly offset: number; readonly count: number } | undefined;
}

/** The two ends of the range, at `first`, and the options after them. */
function wantedOf(
  request: Request,
  first: number,
  fixed: Fixed,
  mayHaveScores: boolean,
): { readonly selection: Selection; readonly withScores: boolean } | Failure {
  const options = optionsOf(request, first + 2, fixed, mayHaveScores);
  if ('kind' in options) return options;

  const { by = 'places', isDown = false, withScores, limit } = options;
  if (limit !== undefined && by === 'places') {
    return fail('ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX');
  }

  if (withScores && by === 'names') {
    return fail('ERR syntax error, WITHSCORES not supported in combination with BYLEX');
  }

  const span = spanAt(request, first, by, isDown);
  if (isFailure(span)) return span;
  return { selection: { span, isDown, ...pageOf(limit) }, withScores };
}

function optionsOf(request: Request, from: number, fixed: Fixed, mayHaveScores: boolean): Options | Failure {
  const options: Options = {
    by: fixed.by,
    isDown: fixed.isDown,
    withScores: false,
    limit: undefined,
  };
  for (let i = from; i < request.count; i++) {
    const option = request.word(i);
    const by = options.by === undefined ? kinds.get(option) : undefined;
    if (option === 'withscores' && mayHaveScores) options.withScores = true;
    else if (option === 'limit' && i + 2 < request.count) {
      const offset = numberAt(request, i + 1);
      const count = numberAt(request, i + 2);
      if (offset === undefined || count === undefined) return notAnInteger;
      options.limit = { offset, count };
      i += 2;
    } else if (option === 'rev' && options.isDown === undefined) options.isDown = true;
    else if (by !== undefined) options.by = by;
    else return syntaxError;
  }
  return options;
}

const kinds: ReadonlyMap<string, By> = new Map([
  ['byscore', 'scores'],
  ['bylex', 'names'],
]);

/** A negative offset finds nothing, and a negative count means no limit. */
function pageOf(limit: Options['limit']): Pick<Selection, 'skip' | 'countMax'> {
  if (limit === undefined) return { skip: 0, countMax: undefined };
  const { offset, count } = limit;
  if (offset < 0) return { skip: 0, countMax: 0 };
  const most = 2 ** 52;
  return { skip: Math.min(offset, most), countMax: count < 0 ? undefined : Math.min(count, most) };
}

/**
 * If the order is reversed, the higher end comes first. Ranks are the exception: they are counted in the reversed
 * order.
 */
function spanAt(request: Request, first: number, by: By, isDown: boolean): Span | Failure {
  const [low, high] = isDown ? [first + 1, first] : [first, first + 1];
  if (by === 'places') {
    const from = numberAt(request, first);
    const to = numberAt(request, first + 1);
    return from === undefined || to === undefined ? notAnInteger : { kind: 'places', first: from, last: to };
  }

  if (by === 'names') return namesAt(request, low, high);

  const from = boundAt(request, low);
  const to = boundAt(request, high);
  if (from === undefined || to === undefined) return notARange;
  return { kind: 'scores', from: from.score, withoutFrom: from.isOut, to: to.score, withoutTo: to.isOut };
}

function namesAt(request: Request, low: number, high: number): Span | Failure {
  const from = nameAt(request, low);
  const to = nameAt(request, high);
  if (from === undefined || to === undefined) return notAnItem;
  if (from === 'highest' || to === 'lowest') return nothing;

  const lowest = from === 'lowest' ? undefined : from;
  const highest = to === 'highest' ? undefined : to;
  return {
    kind: 'names',
    from: lowest?.name,
    withoutFrom: lowest?.isOut ?? false,
    to: highest?.name,
    withoutTo: highest?.isOut ?? false,
  };
}

const nothing: Span = { kind: 'names', from: undefined, withoutFrom: false, to: '', withoutTo: true };

function nameAt(request: Request, index: number): { name: Key; isOut: boolean } | 'lowest' | 'highest' | undefined {
  const text = request.key(index);
  if (text === '-') return 'lowest';
  if (text === '+') return 'highest';
  const isOut = text[0] === '(';
  return isOut || text[0] === '[' ? { name: text.slice(1), isOut } : undefined;
}

function isFailure(span: Span | Failure): span is Failure {
  return span.kind === 'fail';
}
