import { highestCommandLevel, levelOf } from '../../../store/command/index.ts';
import { levelOfNames } from '../../../store/state/index.ts';
import { refuseCommand, refuseKeys } from '../access/accessCheck.ts';
import { type AuditEvent, auditTextsOf, hostOf } from '../access/auditEvent.ts';
import { subcommandOf } from '../access/commandCategories.ts';
import { confined } from '../access/storeSpace.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { type CommandEntry, isFitting } from '../commandEntry.ts';
import { unknownCommand } from '../commands/commandTable.ts';
import { refuseUnselected } from '../commands/database.ts';
import { outOfMemory } from '../commands/server/memoryLimit.ts';
import { queue } from '../commands/transactions.ts';
import { excerptOf, excerptOfCall } from '../inspection/commandExcerpt.ts';
import { showRequest } from '../inspection/inspectionCommands.ts';
import { monitorExcerpt, slowLogExcerpt } from '../limits.ts';
import { type Failure, noCommand, type Plan, type Postponed, type ReadyPlan, tooOld, wrongArity } from '../plan.ts';
import type { Request } from '../protocol/request.ts';
import { refuseSubscribed } from '../pubsub/pubsubCommands.ts';
import { planPart } from '../scripts/programPlan.ts';
import type { ParsedCommand } from './replySlot.ts';
import { refuseSize } from './requestSize.ts';

/** Checks a request of a client and decides how it is executed. Inside MULTI it queues the request. */
export function planRequest(
  request: Request,
  sentMs: number,
  client: Client,
  context: CommandContext,
): ParsedCommand | Postponed {
  const entry = context.commands.get(request.word(0));
  const { size } = request;
  if (entry === undefined) return refuse(noCommand(unknownCommand(request, client)), size, client);

  // Unlike the word of the request, this string is interned, so that comparing it is cheap.
  const { name } = entry;
  if (!isFitting(entry.arity, request.count)) return refuse(noCommand(wrongArity(name).error), size, client, name);
  if (context.pause.holds(entry) && client.transaction?.queues(entry) !== true)
    return { kind: 'postponed', wait: (done) => context.pause.wait(done), isPause: true };

  if (name === 'selfman' && request.count === 3 && request.word(1) === 'call')
    return { plan: planLibraryCall(entry, request, client, context), size, isExclusive: false, sentMs, name };

  const { users } = context;
  const isChecked = users !== undefined || client.space !== '';
  const refusal =
    (isChecked ? deny(entry, request, client, context) : undefined) ??
    refuseUnselected(name, client) ??
    refuseSubscribed(name, client) ??
    (context.memoryLimit.isExceeded && entry.flags.includes('denyoom') ? outOfMemory : undefined);
  if (refusal !== undefined) {
    audit(entry, request, client, users, refusal);
    return refuse(refusal, size, client, name);
  }

  client.lastCommand = name;
  const { transaction } = client;
  const planned = prepared(refuseSize(size, request) ?? entry.plan(request, client, context), request, client, context);
  if (planned.kind === 'postponed') {
    audit(entry, request, client, users, undefined);
    return planned;
  }

  const plan = confined((isChecked ? refuseKeys(planned, client, users) : undefined) ?? planned, client);
  audit(entry, request, client, users, plan.kind === 'fail' ? plan : undefined);
  if (plan.kind === 'fail' && plan.abortsTransaction) return refuse(plan, size, client, name);

  if (context.monitors.isActive) showRequest(entry, request, client, transaction, context);
  if (transaction?.queues(entry)) {
    transaction.addsData ||= entry.flags.includes('denyoom');
    const part = subcommandOf(entry, request);
    if (users !== undefined)
      transaction.checks.push(() => refuseCommand(entry, part, client, users) ?? refuseKeys(planned, client, users));
    return { plan: queue(transaction, plan, size), size, isExclusive: false, sentMs, name };
  }

  // No later command of the client runs between the pages of a paged command.
  const isAlone = plan.kind === 'ask' ? plan.next !== undefined : plan.kind === 'say' && plan.isExclusive === true;
  const isExclusive = isAlone || entry.order === 'alone' || entry.order === 'throughAlone';
  const mayBeSlow = context.slowLog.concerns(entry, request.count);
  const excerpt = mayBeSlow ? excerptOf(entry, request, client, slowLogExcerpt) : undefined;
  return { plan, size, isExclusive, sentMs, name, excerpt };
}

function planLibraryCall(entry: CommandEntry, request: Request, client: Client, context: CommandContext): ReadyPlan {
  client.lastCommand = 'selfman|call';
  const plan = entry.plan(request, client, context) as ReadyPlan;
  if (context.monitors.isActive && plan.kind === 'ask' && plan.call?.callClass !== 'poll')
    context.monitors.show(excerptOfCall(plan.command, client, monitorExcerpt), client.remote);
  return confined(plan, client);
}

/** Turns a procedure into a script, and postpones a command that needs a higher feature level. */
function prepared(plan: Plan, request: Request, client: Client, context: CommandContext): ReadyPlan | Postponed {
  if (plan.kind === 'procedure') {
    const step = { kind: 'request', database: client.nextDatabase, words: request.keys(0) } as const;
    const keys = plan.keys.map((key) => client.prefix + key);
    const script = planPart({ step, keys, isRead: plan.isRead }, plan.keys, client, context);
    return prepared({ ...script, needsAllKeys: plan.needsAllKeys === true }, request, client, context);
  }

  if (plan.kind === 'postponed') return 'level' in plan && client.hasWaited ? tooOld : plan;
  if (plan.kind !== 'ask' || context.level() >= highestCommandLevel) return plan;

  const level = Math.max(levelOf(plan.command), levelOfNames(plan.command));
  if (level <= context.level()) return plan;
  return client.hasWaited ? tooOld : { kind: 'postponed', level };
}

/** Returns an error if the user may not run this command. The rights may have changed since commands were queued. */
function deny(entry: CommandEntry, request: Request, client: Client, { users }: CommandContext): Failure | undefined {
  const part = subcommandOf(entry, request);
  const denied = refuseCommand(entry, part, client, users);
  if (denied !== undefined) return denied;
  if (entry.name !== 'exec' || client.transaction === undefined) return undefined;

  const lost = client.transaction.checks.map((check) => check()).find((one) => one !== undefined);
  if (lost !== undefined) {
    client.transaction = undefined;
    client.unwatch();
  }

  return lost;
}

/** Reports a command to the audit trail, once. A client without a login has no entries but its failed logins. */
function audit(
  entry: CommandEntry,
  request: Request,
  client: Client,
  users: CommandContext['users'],
  refusal: Failure | undefined,
): void {
  if (users === undefined || client.hasWaited || refusal?.error.startsWith('NOAUTH')) return;

  const texts = auditTextsOf(entry, subcommandOf(entry, request), request);
  if (texts === undefined) return;

  const problem: AuditEvent['problem'] = refusal && (refusal.error.startsWith('NOPERM') ? 'permission' : 'invalid');
  users.report({ user: client.user, host: hostOf(client.remote), ...texts, problem });
}

/** An invalid command aborts the transaction that it was sent in. */
function refuse(plan: Failure, size: number, client: Client, name?: string): ParsedCommand {
  if (client.transaction !== undefined) client.transaction.isSpoiled = true;
  return { plan, size, isExclusive: false, sentMs: 0, name };
}
