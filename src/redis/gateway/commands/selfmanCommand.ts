import type { Command } from '../../../store/command/index.ts';
import { rangeRowsMax } from '../../../store/state/index.ts';
import { operationIn, unsigned } from '../access/operationId.ts';
import { planCall } from '../calls/planCall.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { type CommandEntry, entriesOf, noKeys } from '../commandEntry.ts';
import { rangeBytesMax } from '../limits.ts';
import { ask, fail, notAnInteger, type Plan, syntaxError } from '../plan.ts';
import type { Request } from '../protocol/request.ts';
import { planEventual, planOrder, planStale } from './consistencyCommands.ts';
import { numberAt } from './numbers.ts';
import { renderAnswer } from './render.ts';
import { planSubcommand } from './subcommands.ts';

const entry = entriesOf('selfman', noKeys);

/** Commands that Redis does not have. */
export const selfmanCommands: readonly CommandEntry[] = [
  entry(
    'selfman',
    -2,
    '',
    '7.2.0',
    'RANGE returns keys and values in order. OUTCOME returns the outcome of a command that was answered UNKNOWN. STALE allows replicas to answer reads. EVENTUAL answers writes before they are committed. ORDER lets pipelined commands on different keys overtake each other. CALL carries a command of the TypeScript client.',
    (request: Request, client: Client, commandContext: CommandContext) =>
      planSubcommand('selfman', subcommands, request, client, commandContext),
  ),
];

const subcommands = new Map([
  ['range', { arity: -4, plan: planRange }],
  ['outcome', { arity: 3, plan: planOutcome }],
  ['stale', { arity: 3, plan: planStale }],
  ['eventual', { arity: 3, plan: planEventual }],
  ['order', { arity: 3, plan: planOrder }],
  ['call', { arity: 3, plan: planCall }],
]);

/**
 * RANGE from to [LIMIT n]: returns the keys from `from` on and below `to`, each followed by its value. An empty `to`
 * means the end of all keys. If the reply cannot hold all requested keys, it is an error, never a shorter list.
 */
function planRange(request: Request): Plan {
  let limit = rangeRowsMax;
  if (request.count > 4) {
    if (request.count !== 6 || request.word(4) !== 'limit') return syntaxError;
    const given = numberAt(request, 5);
    if (given === undefined) return notAnInteger;
    if (given < 0 || given > rangeRowsMax) return fail(`ERR LIMIT must be from 0 to ${rangeRowsMax}`);
    limit = given;
  }

  const isLimited = request.count > 4;
  const to = request.key(3);
  const command: Command = {
    kind: 'range',
    from: request.key(2),
    to: to === '' ? undefined : to,
    rowsMax: limit,
    bytesMax: rangeBytesMax,
    isDown: false,
    withValues: true,
  };

  return ask(command, (reply, answer) => {
    const isCut = answer.kind === 'rows' && answer.more && (!isLimited || answer.rows.length < limit);
    if (isCut) reply.error(`ERR range too large for one reply, use LIMIT ${Math.max(1, answer.rows.length)}`);
    else renderAnswer(reply, answer);
  });
}

/** OUTCOME id: the outcome of a command that was answered UNKNOWN. If it was not executed by then, it never will be. */
function planOutcome(request: Request, { user }: Client, { users }: CommandContext): Plan {
  const id = request.key(2);
  const operation = operationIn(id, user, users?.signer ?? unsigned);
  if (operation === undefined)
    return fail(
      `ERR invalid id '${id.slice(0, 128)}'. Use the ID of an error "UNKNOWN outcome of ID"${users ? ' that this user got' : ''}`,
    );
  return ask({ kind: 'resolve', ...operation }, renderAnswer);
}
