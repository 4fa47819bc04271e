import type { Key } from '../../../foundation/base/index.ts';
import type { Answer } from '../../../store/command/index.ts';
import type { Client } from '../client.ts';
import { type CommandEntry, entriesOf, noKeys, twoKeys } from '../commandEntry.ts';
import { type Ask, type Failure, fail, notAnInteger, type Plan, type RenderReply, syntaxError } from '../plan.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import type { Request } from '../protocol/request.ts';
import { plansOf } from './collections/collectionPlans.ts';
import { sayScored } from './collections/memberRender.ts';
import { number } from './collections/scores.ts';
import { integerAt, numberAt } from './numbers.ts';
import { renderAnswer, rendererOf } from './render.ts';

type Kind = Ask['command'] & { readonly kind: 'popFirst' };
type Popped = Answer & { readonly kind: 'popped' };

const list = entriesOf('list');
const sorted = entriesOf('sorted-set');
/** The last word is the timeout. No other command of the connection may overtake one that blocks. */
const blockingList = entriesOf('list', [1, -2, 1], 'alone');
const blockingSorted = entriesOf('sorted-set', [1, -2, 1], 'alone');
const noNumber = fail('ERR timeout is not a float or out of range');
/** Redis refuses a timeout whose end does not fit 64 bits. One of more than some centuries never ends. */
const timeoutMsMax = 2 ** 63 - 2 ** 41;
const endlessMs = 1e13;

/** Commands that take from one of several keys, move elements between keys, or block until there is an element. */
export const popCommands: readonly CommandEntry[] = [
  list('lmove', 5, 'write denyoom', '6.2.0', 'Moves an element from one list to another.', planMove, twoKeys),
  list(
    'rpoplpush',
    3,
    'write denyoom',
    '1.2.0',
    'Moves the last element of a list to the beginning of another.',
    (request) => move(request, true, false),
    twoKeys,
  ),
  list(
    'lmpop',
    -4,
    'write movablekeys',
    '7.0.0',
    'Removes and returns elements of the first list that is not empty.',
    (request) => planMany(request, 1, 'list'),
    noKeys,
  ),
  sorted(
    'zmpop',
    -4,
    'write movablekeys',
    '7.0.0',
    'Removes and returns members of the first sorted set that is not empty.',
    (request) => planMany(request, 1, 'sortedSet'),
    noKeys,
  ),
  blockingList(
    'blpop',
    -3,
    'write blocking',
    '2.0.0',
    'Removes and returns the first element of a list. Blocks until there is one.',
    (request) => planOne(request, 'list', false),
  ),
  blockingList(
    'brpop',
    -3,
    'write blocking',
    '2.0.0',
    'Removes and returns the last element of a list. Blocks until there is one.',
    (request) => planOne(request, 'list', true),
  ),
  blockingSorted(
    'bzpopmin',
    -3,
    'write fast blocking',
    '5.0.0',
    'Removes and returns the member with the lowest score. Blocks until there is one.',
    (request) => planOne(request, 'sortedSet', false),
  ),
  blockingSorted(
    'bzpopmax',
    -3,
    'write fast blocking',
    '5.0.0',
    'Removes and returns the member with the highest score. Blocks until there is one.',
    (request) => planOne(request, 'sortedSet', true),
  ),
  blockingList(
    'blmove',
    6,
    'write denyoom blocking',
    '6.2.0',
    'Moves an element from one list to another. Blocks until there is one.',
    (request, client) => patiently(moving(planMove(request), client), request, 5),
    twoKeys,
  ),
  blockingList(
    'brpoplpush',
    4,
    'write denyoom blocking',
    '2.2.0',
    'Moves the last element of a list to another list. Blocks until there is one.',
    (request, client) => patiently(moving(move(request, true, false), client), request, 3),
    twoKeys,
  ),
  blockingList(
    'blmpop',
    -5,
    'write blocking movablekeys',
    '7.0.0',
    'Removes and returns elements of the first list that is not empty. Blocks until there is one.',
    (request) => patiently(planMany(request, 2, 'list'), request, 1),
    noKeys,
  ),
  blockingSorted(
    'bzmpop',
    -5,
    'write blocking movablekeys',
    '7.0.0',
    'Removes and returns members of the first sorted set that is not empty. Blocks until there is one.',
    (request) => patiently(planMany(request, 2, 'sortedSet'), request, 1),
    noKeys,
  ),
  list('lpos', -3, 'readonly', '6.0.6', 'Returns the positions of a value in a list.', planPositions),
];

/** The plan of a blocking command. The argument at `at` is its timeout in seconds. 0 means no timeout. */
function patiently(plan: Plan, request: Request, at: number): Plan {
  const text = request.text(at);
  const seconds = number.test(text) ? Number(text) : undefined;
  if (/^\+?inf(inity)?$/i.test(text)) return fail('ERR timeout is out of range');
  if (/^-inf(inity)?$/i.test(text)) return fail('ERR timeout is negative');
  if (seconds === undefined) return noNumber;

  const waitMs = waitMsOf(seconds * 1000);
  if (typeof waitMs !== 'number') return waitMs;
  return plan.kind === 'ask' ? { waitMs, ...plan } : plan;
}

/** How long a command with this timeout blocks. 0 means no timeout. */
export function waitMsOf(timeoutMs: number): number | Failure {
  if (timeoutMs > timeoutMsMax) return fail('ERR timeout is out of range');
  if (timeoutMs < 0) return fail('ERR timeout is negative');
  return timeoutMs === 0 || timeoutMs > endlessMs ? Number.POSITIVE_INFINITY : Math.ceil(timeoutMs);
}

/** Arguments: key ..., timeout. */
function planOne(request: Request, of: Kind['of'], atEnd: boolean): Plan {
  const keys = request.keys(1).slice(0, -1);
  const renderReply = of === 'list' ? renderElement : renderMember;
  const plan: Plan = { kind: 'ask', command: { kind: 'popFirst', keys, of, count: 1, atEnd }, renderReply };
  return patiently(plan, request, request.count - 1);
}

/** Arguments: numkeys key ... LEFT | RIGHT [COUNT count], or MIN | MAX instead. */
function planMany(request: Request, first: number, of: Kind['of']): Plan {
  const options = manyOf(request, first, of === 'list' ? ['left', 'right'] : ['min', 'max']);
  if ('kind' in options) return options;
  const renderReply = of === 'list' ? renderElements : renderMembers;
  return { kind: 'ask', command: { kind: 'popFirst', of, ...options }, renderReply };
}

function manyOf(
  request: Request,
  first: number,
  ends: readonly string[],
): { readonly keys: readonly Key[]; readonly count: number; readonly atEnd: boolean } | Failure {
  const numbered = numberAt(request, first);
  if (numbered === undefined || numbered < 1) return fail('ERR numkeys should be greater than 0');

  const behind = first + 1 + numbered;
  if (behind >= request.count) return syntaxError;

  const end = ends.indexOf(request.word(behind));
  const rest = request.count - behind - 1;
  if (end < 0 || (rest !== 0 && (rest !== 2 || request.word(behind + 1) !== 'count'))) return syntaxError;

  const count = rest === 0 ? 1 : numberAt(request, behind + 2);
  if (count === undefined || count < 1) return fail('ERR count should be greater than 0');

  const keys = request.keys(first + 1).slice(0, numbered);
  return { keys, count: Math.min(count, Number.MAX_SAFE_INTEGER), atEnd: end === 1 };
}

function planMove(request: Request): Plan {
  const from = request.word(3);
  const to = request.word(4);
  const isEnd = (word: string): boolean => word === 'left' || word === 'right';
  return isEnd(from) && isEnd(to) ? move(request, from === 'right', to === 'right') : syntaxError;
}

function move(request: Request, fromEnd: boolean, toEnd: boolean): Plan {
  const key = request.key(1);
  const to = request.key(2);
  return { kind: 'ask', command: { kind: 'moveElement', key, to, fromEnd, toEnd }, renderReply: renderAnswer };
}

/**
 * After a timeout the reply is a nil array, as for all blocking commands. Inside a transaction the command does not
 * block, and the reply is that of LMOVE.
 */
function moving(plan: Plan, { transaction }: Client): Plan {
  if (plan.kind !== 'ask' || transaction !== undefined) return plan;
  const renderReply = rendererOf('missing', (reply) => reply.nilArray());
  return { ...plan, renderReply };
}

/** LPOS key element [RANK rank] [COUNT count] [MAXLEN length]. */
function planPositions(request: Request): Plan {
  const options = new Map<string, number>();
  for (let i = 3; i < request.count; i += 2) {
    const name = request.word(i);
    if (i + 1 >= request.count || !['rank', 'count', 'maxlen'].includes(name)) return syntaxError;

    const value = numberAt(request, i + 1);
    if (value === undefined) return notAnInteger;
    if (name === 'rank' && integerAt(request, i + 1) === -(2n ** 63n)) return fail(rankOutOfRange);
    if (name === 'rank' && value === 0) return fail(rankOfZero);
    if (name !== 'rank' && value < 0) return fail(`ERR ${name.toUpperCase()} can't be negative`);
    options.set(name, value);
  }

  const rank = options.get('rank') ?? 1;
  const count = options.get('count');
  const lengthMax = options.get('maxlen') ?? 0;
  const countMax = count === undefined ? 1 : count === 0 ? undefined : Math.min(count, Number.MAX_SAFE_INTEGER);
  const at = {
    kind: 'positions',
    value: request.copy(2),
    rank,
    countMax,
    lengthMax: Math.min(lengthMax, Number.MAX_SAFE_INTEGER),
  } as const;
  const renderReply = count === undefined ? renderPosition : renderAnswer;
  return plansOf('list').read(request, at, renderReply);
}

const rankOutOfRange = 'ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807';
const rankOfZero =
  "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... " +
  'or use negative to start from the end of the list';

const renderPosition: RenderReply = (reply, answer) => {
  const [first] = answer.kind === 'many' ? answer.answers : [answer];
  renderAnswer(reply, first ?? { kind: 'missing' });
};

const renderElement = popped((reply, { key, elements }) => {
  reply.array(2);
  reply.bulkKey(key);
  reply.bulk(elements[0]!.value);
});

const renderMember = popped((reply, { key, elements }) => {
  reply.array(3);
  reply.bulkKey(key);
  sayScored(reply, elements[0]!);
});

const renderElements = popped(renderAnswer);

const renderMembers = popped((reply, { key, elements }) => {
  reply.array(2);
  reply.bulkKey(key);
  reply.array(elements.length);
  for (const each of elements) {
    reply.array(2);
    sayScored(reply, each);
  }
});

/** Renders the key and the elements that were taken, or a nil array if there was nothing. */
function popped(tell: (reply: ReplyWriter, answer: Popped) => void): RenderReply {
  return (reply, answer) => {
    if (answer.kind === 'popped') tell(reply, answer);
    else if (answer.kind === 'missing') reply.nilArray();
    else renderAnswer(reply, answer);
  };
}
