import { levelFor } from '../../../foundation/base/index.ts';
import { commandBytesMax, isSimple, type SimpleCommand } from '../../../store/command/index.ts';
import { type Client, Transaction } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { allKeys, type CommandEntry, entriesOf, noKeys } from '../commandEntry.ts';
import { outputBytesMax, transactionCommandsMax, transactionScriptsMax } from '../limits.ts';
import { type Ask, fail, type Plan, type ReadyPlan, replyWith, type Say, sayOk } from '../plan.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import type { Request } from '../protocol/request.ts';
import type { Program, StepResult } from '../scripts/program.ts';
import { planProgram } from '../scripts/programPlan.ts';
import { inLowestCell, needsOneCell, partOfQueued } from './procedures/spanningTransaction.ts';
import { renderAnswer, renderStep } from './render.ts';
import { outOfMemory } from './server/memoryLimit.ts';
import { planWatch, unlessTouched } from './watches.ts';
import { isOnWholeCell, unlessAppStores } from './wholeSpace.ts';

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
export function queue(transaction: Transaction, plan: ReadyPlan, size: number): ReadyPlan {
  transaction.bytes += size;
  const source = plan.kind === 'ask' ? plan.part?.source : undefined;
  if (source !== undefined && !transaction.sources.has(source)) {
    transaction.sources.add(source);
    transaction.bytes += source.length;
  }

  const problem = queueProblem(transaction, plan);
  if (problem === undefined) {
    transaction.plans.push(plan);
    return queued;
  }

  transaction.isSpoiled = true;
  return fail(problem);
}

const queued = replyWith((reply) => reply.simple('QUEUED'));

function queueProblem(transaction: Transaction, plan: ReadyPlan): string | undefined {
  if (transaction.isFull || transaction.bytes > commandBytesMax) {
    return `ERR transaction too large, split it. The limits are ${transactionCommandsMax} commands and ${commandBytesMax} bytes`;
  }
  if (transaction.sources.size > transactionScriptsMax)
    return `ERR transaction too large, split it. The limit is ${transactionScriptsMax} different scripts`;
  if (plan.kind === 'ask' && plan.part === undefined && !isSimple(plan.command))
    return 'ERR Command not allowed inside a transaction';
  return undefined;
}

function planExec(_request: Request, client: Client, context: CommandContext): Plan {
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
  if (transaction.addsData && context.memoryLimit.isExceeded)
    return fail(`EXECABORT Transaction discarded because of: ${outOfMemory.error}`);

  const { plans } = transaction;
  const asks = plans.filter((plan): plan is Ask => plan.kind === 'ask');
  const steps = plans.flatMap((plan) => (plan.kind === 'say' && plan.prepare) || []);
  const prepare = (done: () => void): void => startAll(steps, done);

  if (asks.length === 0 && checks.length === 0) {
    const say: Say['say'] = (reply) => renderAll(reply, plans, () => undefined);
    const isPlain = steps.length === 0 && transaction.database === undefined;
    return isPlain ? replyWith(say) : { kind: 'say', say, prepare, isExclusive: true };
  }

  const hasScript = asks.some(({ part }) => part !== undefined);
  const program = (): Ask => asProgram(plans, checks, prepare, client, context);
  const whole = hasScript ? program() : overAnyCells(asTransaction(plans, checks, prepare), program, context);
  const finish = (plan: Ask): Ask => {
    if (places.size > 0) return unlessTouched(places, plan);
    // Queued commands that this peer answers itself may change the connection (HELLO, CLIENT REPLY). So their replies
    // are rendered in order, as for the last page of a paged command.
    return asks.length === plans.length ? plan : { ...plan, next: () => undefined };
  };

  if (hasScript || !asks.some(({ command }) => isOnWholeCell(command))) return finish(whole);
  return unlessAppStores(finish(whole), () => finish(program()));
}

type Checks = Program['checks'];
type AfterCommit = (done: () => void) => void;

/** Messages are published only after the commit (PUB-4). */
function asTransaction(plans: readonly ReadyPlan[], checks: Checks, afterCommit: AfterCommit): Ask {
  const commands = plans.flatMap((plan) => (plan.kind === 'ask' ? [plan.command as SimpleCommand] : []));
  return {
    kind: 'ask',
    command: { kind: 'transaction', checks, ranges: [], commands },
    ownKeys: [],
    afterAnswer: (answer, done) => (answer.kind === 'executed' ? afterCommit(done) : done()),
    renderReply: (reply, answer) => {
      if (answer.kind !== 'executed') return renderAnswer(reply, answer);
      renderAll(reply, plans, (plan, place) => plan.renderReply(reply, answer.answers[place]!));
    },
  };
}

/** `next` makes later commands of the connection wait for all attempts (TX-8). */
function overAnyCells(plan: Ask, program: () => Ask, { level }: CommandContext): Ask {
  const mayBeApart = plan.command.kind === 'transaction' && plan.command.commands.some(needsOneCell);
  if (!mayBeApart || level() < levelFor.lowestCell) return plan;
  return { ...plan, next: () => undefined, ifApart: () => inLowestCell(plan, program) };
}

/** A transaction with a script or a procedure runs as one script. */
function asProgram(
  plans: readonly ReadyPlan[],
  checks: Checks,
  afterCommit: AfterCommit,
  client: Client,
  context: CommandContext,
): Ask {
  const parts = plans.flatMap((plan) => (plan.kind === 'ask' ? [partOfQueued(plan)] : []));
  const render = (reply: ReplyWriter, results: readonly StepResult[]): void =>
    renderAll(reply, plans, (plan, place) => renderStep(reply, results[place]!, plan.renderReply));
  return planProgram({ parts, checks, ownKeys: [], render, afterCommit }, client, context);
}

/** Starts the steps in order, and calls `done` when all have ended. */
function startAll(steps: readonly NonNullable<Say['prepare']>[], done: () => void): void {
  let left = steps.length;
  if (left === 0) done();
  for (const step of steps) step(() => --left === 0 && done());
}

/** Renders the replies of all queued commands in order. `place` counts those that went to the store. */
function renderAll(reply: ReplyWriter, plans: readonly ReadyPlan[], render: (plan: Ask, place: number) => void): void {
  let place = 0;
  reply.array(plans.length);
  for (const plan of plans) {
    // The client is disconnected for a reply of this size, so rendering the rest would only take memory.
    if (reply.renderedBytes > outputBytesMax) return;
    if (plan.kind === 'say') plan.say(reply);
    else if (plan.kind === 'fail') reply.error(plan.error);
    else render(plan, place++);
  }
}
