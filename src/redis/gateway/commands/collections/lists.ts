import { type CommandEntry, entriesOf } from '../../commandEntry.ts';
import { notAnInteger, type Plan, type RenderReply, syntaxError, wrongArity } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt } from '../numbers.ts';
import { renderAnswer, rendererOf } from '../render.ts';
import { plansOf, popCountOf } from './collectionPlans.ts';
import { renderValues } from './collectionRender.ts';

const entry = entriesOf('list');
const { read, edit } = plansOf('list');

/** Lists: ordered values, added and removed at both ends. */
export const listCommands: readonly CommandEntry[] = [
  entry('lpush', -3, 'write denyoom fast', '1.0.0', 'Adds values at the beginning of a list.', (request) =>
    planPush(request, false, false),
  ),
  entry('rpush', -3, 'write denyoom fast', '1.0.0', 'Adds values at the end of a list.', (request) =>
    planPush(request, true, false),
  ),
  entry(
    'lpushx',
    -3,
    'write denyoom fast',
    '2.2.0',
    'Adds values at the beginning of a list if it exists.',
    (request) => planPush(request, false, true),
  ),
  entry('rpushx', -3, 'write denyoom fast', '2.2.0', 'Adds values at the end of a list if it exists.', (request) =>
    planPush(request, true, true),
  ),
  entry('lpop', -2, 'write fast', '1.0.0', 'Removes and returns the first elements of a list.', (request) =>
    planPop(request, false),
  ),
  entry('rpop', -2, 'write fast', '1.0.0', 'Removes and returns the last elements of a list.', (request) =>
    planPop(request, true),
  ),
  entry('llen', 2, 'readonly fast', '1.0.0', 'Returns the length of a list.', (request) =>
    read(request, { kind: 'size' }),
  ),
  entry('lindex', 3, 'readonly', '1.0.0', 'Returns an element of a list by its index.', (request) => {
    const index = numberAt(request, 2);
    if (index === undefined) return notAnInteger;
    return read(request, { kind: 'slice', first: index, last: index }, renderOne);
  }),
  entry('lrange', 4, 'readonly', '1.0.0', 'Returns a range of elements of a list.', (request) => {
    const first = numberAt(request, 2);
    const last = numberAt(request, 3);
    if (first === undefined || last === undefined) return notAnInteger;
    return read(request, { kind: 'slice', first, last }, renderValues);
  }),
  entry('lset', 4, 'write denyoom', '1.0.0', 'Sets the value of an element of a list by its index.', planSet),
  entry('ltrim', 4, 'write', '1.0.0', 'Removes the elements outside of a range from a list.', (request) => {
    const first = numberAt(request, 2);
    const last = numberAt(request, 3);
    if (first === undefined || last === undefined) return notAnInteger;
    return edit(request, { kind: 'trim', first, last });
  }),
  entry('lrem', 4, 'write', '1.0.0', 'Removes elements with the given value from a list.', (request) => {
    const count = numberAt(request, 2);
    if (count === undefined) return notAnInteger;
    return edit(request, { kind: 'removeValues', count, value: request.copy(3) });
  }),
  entry(
    'linsert',
    5,
    'write denyoom',
    '2.2.0',
    'Inserts a value before or after another value of a list.',
    (request) => {
      const where = request.word(2);
      if (where !== 'before' && where !== 'after') return syntaxError;
      const does = {
        kind: 'insert',
        pivot: request.copy(3),
        value: request.copy(4),
        before: where === 'before',
      } as const;
      return edit(request, does);
    },
  ),
];

const renderOne = rendererOf('elements', (reply, answer) => {
  const [first] = answer.elements;
  if (first === undefined) reply.nil();
  else reply.bulk(first.value);
});

/** Nil if the list does not exist. */
const renderTaken: RenderReply = (reply, answer) => {
  if (answer.kind === 'elements' && answer.elements.length === 0) reply.nilArray();
  else renderValues(reply, answer);
};

function planPush(request: Request, atEnd: boolean, whenPresent: boolean): Plan {
  const values = [];
  for (let i = 2; i < request.count; i++) values.push(request.copy(i));
  return edit(request, { kind: 'push', values, atEnd, whenPresent });
}

function planPop(request: Request, atEnd: boolean): Plan {
  if (request.count > 3) return wrongArity(request.word(0));
  if (request.count === 2) return edit(request, { kind: 'pop', count: 1, atEnd }, renderOne);

  const count = popCountOf(request);
  if (typeof count !== 'number') return count;
  if (count > 0) return edit(request, { kind: 'pop', count, atEnd }, renderTaken);

  return read(request, { kind: 'size' }, (reply, answer) => {
    if (answer.kind === 'integer' && answer.value !== 0) reply.array(0);
    else if (answer.kind === 'integer') reply.nilArray();
    else renderAnswer(reply, answer);
  });
}

function planSet(request: Request): Plan {
  const index = numberAt(request, 2);
  if (index === undefined) return notAnInteger;
  return edit(request, { kind: 'assign', index, value: request.copy(3) }, (reply, answer) => {
    if (answer.kind === 'missing') reply.error('ERR no such key');
    else if (answer.kind === 'notDone') reply.error('ERR index out of range');
    else renderAnswer(reply, answer);
  });
}
