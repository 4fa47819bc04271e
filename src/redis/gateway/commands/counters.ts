import { type Integer, isDecimal } from '../../../store/command/index.ts';
import { type CommandEntry, entriesOf } from '../commandEntry.ts';
import { ask, fail, notAnInteger, type Plan, type RenderReply } from '../plan.ts';
import type { Request } from '../protocol/request.ts';
import { notAFloat } from './collections/scores.ts';
import { integerAt } from './numbers.ts';
import { renderAnswer } from './render.ts';

const entry = entriesOf('string');
const flags = 'write denyoom fast';

/** Counters: exact 64-bit integers. */
export const counterCommands: readonly CommandEntry[] = [
  entry('incr', 2, flags, '1.0.0', 'Increments the integer value of a key by one.', (request) => increment(request, 1)),
  entry('decr', 2, flags, '1.0.0', 'Decrements the integer value of a key by one.', (request) =>
    increment(request, -1),
  ),
  entry('incrby', 3, flags, '1.0.0', 'Increments the integer value of a key by a number.', (request) => {
    const by = integerAt(request, 2);
    return by === undefined ? notAnInteger : increment(request, by);
  }),
  entry('decrby', 3, flags, '1.0.0', 'Decrements the integer value of a key by a number.', planDecrement),
  entry('incrbyfloat', 3, flags, '2.6.0', 'Increments the decimal value of a key by a number.', (request) =>
    planDecimal(request, 2, (by) => ask({ kind: 'incrementDecimal', key: request.key(1), by }, renderSum)),
  ),
];

/** Plans the addition of a decimal argument, which is exact. `infinite`: the error for an infinite one. */
export function planDecimal(request: Request, at: number, plan: (by: string) => Plan, infinite = notFinite): Plan {
  const by = request.key(at);
  if (/^[+-]?inf(inity)?$/i.test(by)) return fail(infinite);
  return isDecimal(by) ? plan(by) : notAFloat;
}

export const renderSum: RenderReply = (reply, answer) => {
  if (answer.kind === 'error' && answer.problem === 'overflow') reply.error(notFinite);
  else renderAnswer(reply, answer);
};

const notFinite = 'ERR increment would produce NaN or Infinity';

function increment(request: Request, by: Integer): Plan {
  return ask({ kind: 'increment', key: request.key(1), by }, renderAnswer);
}

function planDecrement(request: Request): Plan {
  const by = integerAt(request, 2);
  if (by === undefined) return notAnInteger;
  // The lowest 64-bit integer cannot be negated.
  if (by === -(2n ** 63n)) return fail('ERR decrement would overflow');
  return increment(request, -by);
}
