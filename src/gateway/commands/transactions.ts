import {
  type Answer,
  type Command,
  commandBytesMax,
  type SimpleAnswer,
  type SimpleCommand,
} from '../../command/index.ts';
import { type Client, Transaction } from '../client.ts';
import { allKeys, type CommandEntry, entriesOf, noKeys } from '../commandEntry.ts';
import { outputBytesMax, transactionCommandsMax } from '../limits.ts';
import { type Ask, fail, type Plan, type RenderReply, replyWith, type Say, sayOk } from '../plan.ts';
import type { Request } from '../protocol/request.ts';
import { renderAnswer } from './render.ts';
import { planWatch, unlessTouched } from './watches.ts';

const through = entriesOf('transactions', noKeys, 'through');
const throughAlone = entriesOf('transactions', noKeys, 'throughAlone');
const entry = entriesOf('transactions', noKeys);
const flags = 'noscript loading stale fast allow_busy';

/** Atomic transactions: MULTI queues commands, EXEC commits them as one log entry. */
export const transactionCommands: readonly CommandEntry[] = [
  through(
    'multi',
    1,
    flags,
    '1.2.0',
    'Starts a transaction: the following commands are queued.',
    (_request, client) => {
      if (client.transaction !== undefined) return fail('ERR MULTI calls can not be nested');
      client.transaction = new Transaction();
      return sayOk;
    },
  ),
  through(
    'exec',
    1,
    flags,
    '1.2.0',
    'Executes the queued commands atomically, if no watched key has changed.',
    planExec,
  ),
  through('discard', 1, flags, '2.0.0', 'Discards the queued commands.', (_request, client) => {
    if (client.transaction === undefined) return fail('ERR DISCARD without MULTI');
    client.transaction = undefined;
    client.unwatch();
    return sayOk;
  }),
  throughAlone(
    'watch',
    -2,
    flags,
    '2.2.0',
    'Watches keys: the next EXEC executes nothing if one of them has changed.',
    planWatch,
    allKeys,
  ),
  entry('unwatch', 1, flags, '2.2.0', 'Stops watching all keys.', (_request, client) => {
    // Inside MULTI it has no effect: EXEC ends the watches itself.
    if (client.transaction === undefined) client.unwatch();
    return sayOk;
  }),
];

/** Queues a command for EXEC and replies QUEUED. */
export function queue(transaction: Transaction, plan: Plan, size: number): Plan {
  transaction.bytes += size;
  const problem = queueProblem(transaction, plan);
  if (problem === undefined) {
    transaction.plans.push(plan);
    return queued;
  }
  transaction.isSpoiled = true;
  return fail(problem);
}

const queued = replyWith((reply) => reply.simple('QUEUED'));

function queueProblem(transaction: Transaction, plan: Plan): string | undefined {
  if (transaction.isFull || transaction.bytes > commandBytesMax) {
    return `ERR transaction too large, split it. The limits are ${transactionCommandsMax} commands and ${commandBytesMax} bytes`;
  }
  if (plan.kind === 'ask' && !isSimple(plan.command)) return 'ERR Command not allowed inside a transaction';
  return undefined;
}

function isSimple(command: Command): command is SimpleCommand {
  return command.kind !== 'transaction' && command.kind !== 'openSession' && command.kind !== 'resolve';
}

function planExec(_request: Request, client: Client): Plan {
  const { transaction } = client;
  if (transaction === undefined) return fail('ERR EXEC without MULTI');
  const watches = [...client.watches];
  const checks = watches.map(([key, { version }]) => ({ key, version }));
  const places = new Map(watches.flatMap(([key, { place }]) => (place === undefined ? [] : [[key, place] as const])));
  const isBlind = client.blindWatches > 0;
  client.transaction = undefined;
  client.unwatch();
  if (isBlind) return fail('EXECABORT Transaction discarded because a WATCH before it was refused.');
  if (transaction.isSpoiled) return fail('EXECABORT Transaction discarded because of previous errors.');
  const { plans } = transaction;
  const asks = plans.filter((plan): plan is Ask => plan.kind === 'ask');
  const renderReply = renderExecuted(plans);
  const steps = plans.flatMap((plan) => (plan.kind === 'say' && plan.prepare) || []);
  const prepare = (done: () => void): void => startAll(steps, done);
  if (asks.length === 0 && checks.length === 0) {
    const say: Say['say'] = (reply) => renderReply(reply, { kind: 'executed', answers: [], version: 0 });
    return steps.length === 0 ? replyWith(say) : { kind: 'say', say, prepare, isExclusive: true };
  }
  const commands = asks.map((plan) => plan.command as SimpleCommand);
  const whole: Ask = { kind: 'ask', command: { kind: 'transaction', checks, ranges: [], commands }, renderReply };
  if (asks.length === plans.length && places.size === 0) return whole;
  // Queued commands that this peer answers itself may change the connection (HELLO, CLIENT REPLY). So their replies are
  // rendered in order, as for the last page of a paged command.
  const paged = places.size > 0 ? unlessTouched(places, whole) : { ...whole, next: () => undefined };
  // Messages are published only after the commit (PUB-4).
  return { ...paged, afterAnswer: (answer, done) => (answer.kind === 'executed' ? prepare(done) : done()) };
}

/** Starts the steps in order, and calls `done` when all have ended. */
function startAll(steps: readonly NonNullable<Say['prepare']>[], done: () => void): void {
  let left = steps.length;
  if (left === 0) done();
  for (const step of steps) step(() => --left === 0 && done());
}

/** Renders the replies of all queued commands in order, including those that did not go to the store. */
function renderExecuted(plans: readonly Plan[]): RenderReply {
  return (reply, answer) => {
    if (answer.kind !== 'executed') return renderAnswer(reply, answer);
    const answers: Iterator<SimpleAnswer> = answer.answers[Symbol.iterator]();
    reply.array(plans.length);
    for (const plan of plans) {
      // The client is disconnected for a reply of this size, so rendering the rest would only take memory.
      if (reply.renderedBytes > outputBytesMax) return;
      if (plan.kind === 'say') plan.say(reply);
      else if (plan.kind === 'fail') reply.error(plan.error);
      else plan.renderReply(reply, answers.next().value as Answer);
    }
  };
}
