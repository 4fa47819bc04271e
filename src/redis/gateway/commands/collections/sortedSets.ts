import type { Edit } from '../../../../store/command/index.ts';
import { type CommandEntry, entriesOf } from '../../commandEntry.ts';
import { fail, type Plan, type RenderReply, syntaxError, wrongArity } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { renderAnswer } from '../render.ts';
import { planRandom, plansOf, popCountOf } from './collectionPlans.ts';
import { planScanOf } from './collectionScan.ts';
import { renderFirstScore, renderFirstScored, renderRank, renderScored, renderScores } from './memberRender.ts';
import { notAFloat, scoreAt } from './scores.ts';

type Scoring = Edit & { readonly kind: 'score' };

const entry = entriesOf('sorted-set');
const { read, edit } = plansOf('sortedSet');

const planRandomMembers = planRandom('sortedSet', { option: 'withscores', render: renderScored });

/** Sorted sets: members in the order of their scores. Range commands are in `sortedRanges.ts`. */
export const sortedSetCommands: readonly CommandEntry[] = [
  entry('zadd', -4, 'write denyoom fast', '1.2.0', 'Adds members to a sorted set, or updates their scores.', planAdd),
  entry('zincrby', 4, 'write denyoom fast', '1.2.0', 'Increments the score of a member of a sorted set.', (request) => {
    const score = scoreAt(request, 2);
    if (score === undefined) return notAFloat;
    const members = [{ name: request.key(3), score }];
    return edit(request, { ...plainly, members, increments: true });
  }),
  entry('zrem', -3, 'write fast', '1.2.0', 'Removes members from a sorted set.', (request) =>
    edit(request, { kind: 'remove', names: request.keys(2) }),
  ),
  entry('zcard', 2, 'readonly fast', '1.2.0', 'Returns the number of members of a sorted set.', (request) =>
    read(request, { kind: 'size' }),
  ),
  entry('zscore', 3, 'readonly fast', '1.2.0', 'Returns the score of a member of a sorted set.', (request) =>
    read(request, { kind: 'values', names: request.keys(2) }, renderFirstScore),
  ),
  entry('zmscore', -3, 'readonly fast', '6.2.0', 'Returns the scores of members of a sorted set.', (request) =>
    read(request, { kind: 'values', names: request.keys(2) }, renderScores),
  ),
  entry(
    'zrank',
    -3,
    'readonly fast',
    '2.0.0',
    'Returns the rank of a member of a sorted set, lowest score first.',
    (request) => planRank(request, false),
  ),
  entry(
    'zrevrank',
    -3,
    'readonly fast',
    '2.0.0',
    'Returns the rank of a member of a sorted set, highest score first.',
    (request) => planRank(request, true),
  ),
  entry('zpopmin', -2, 'write fast', '5.0.0', 'Removes and returns the members with the lowest scores.', (request) =>
    planPop(request, false),
  ),
  entry('zpopmax', -2, 'write fast', '5.0.0', 'Removes and returns the members with the highest scores.', (request) =>
    planPop(request, true),
  ),
  entry('zscan', -3, 'readonly', '2.8.0', 'Iterates over the members of a sorted set.', (request) =>
    planScanOf(request, 'sortedSet'),
  ),
  entry('zrandmember', -2, 'readonly', '6.2.0', 'Returns random members of a sorted set.', planRandomMembers),
];

export const plainly = { kind: 'score', when: 'always', than: 'any', increments: false, countsChanged: false } as const;

/** ZADD key [NX | XX] [GT | LT] [CH] [INCR] score member ... */
function planAdd(request: Request): Plan {
  const given = new Set<string>();
  let at = 2;
  while (at < request.count && addOptions.has(request.word(at))) given.add(request.word(at++));

  const isEven = at < request.count && (request.count - at) % 2 === 0;
  if (!isEven) return syntaxError;

  const increments = given.has('incr');
  const isAbsent = given.has('nx');
  if (isAbsent && given.has('xx')) return fail('ERR XX and NX options at the same time are not compatible');
  if ([isAbsent, given.has('gt'), given.has('lt')].filter(Boolean).length > 1) {
    return fail('ERR GT, LT, and/or NX options at the same time are not compatible');
  }

  if (increments && request.count - at > 2) return fail('ERR INCR option supports a single increment-element pair');

  const members: Scoring['members'][number][] = [];
  for (; at < request.count; at += 2) {
    const score = scoreAt(request, at);
    if (score === undefined) return notAFloat;
    members.push({ name: request.key(at + 1), score });
  }

  return edit(request, {
    kind: 'score',
    members,
    when: isAbsent ? 'absent' : given.has('xx') ? 'present' : 'always',
    than: given.has('gt') ? 'greater' : given.has('lt') ? 'less' : 'any',
    increments,
    countsChanged: given.has('ch'),
  });
}

const addOptions: ReadonlySet<string> = new Set(['nx', 'xx', 'gt', 'lt', 'ch', 'incr']);

function planRank(request: Request, isDown: boolean): Plan {
  if (request.count > 4) return wrongArity(request.word(0));
  if (request.count === 4 && request.word(3) !== 'withscore') return syntaxError;
  const renderReply: RenderReply = request.count === 4 ? renderRank : renderAnswer;
  return read(request, { kind: 'rank', name: request.key(2), isDown }, renderReply);
}

function planPop(request: Request, atEnd: boolean): Plan {
  if (request.count > 3) return syntaxError;
  if (request.count === 2) return edit(request, { kind: 'pop', count: 1, atEnd }, renderFirstScored);
  const count = popCountOf(request);
  if (typeof count !== 'number') return count;
  return edit(request, { kind: 'pop', count, atEnd }, renderScored);
}
