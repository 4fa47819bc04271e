import { encode, fullRange, levelFor, parse, prefixRange, type Range } from '../../../foundation/base/index.ts';
import {
  type ClientReply,
  type ClientRequest,
  type Command,
  clientReply,
  clientRequest,
  command as commandSchema,
  isRead,
} from '../../../store/command/index.ts';
import type { Reply } from '../../../store/router/index.ts';
import { rightsOf } from '../access/accessCheck.ts';
import { type IdSigner, signedOperation, unsigned, verifiedOperation } from '../access/operationId.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { callReplyBytesMax, callTimeoutMsMax, timeoutMs } from '../limits.ts';
import { type CallClass, fail, type Plan, replyWith, type Say } from '../plan.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import type { Request } from '../protocol/request.ts';
import { keysOf, type RuleName, rulesFor, tooLongIn } from './callRules.ts';

type CallRequest = ClientRequest & { readonly kind: 'call' };

const callRule = 'selfman|call';
const foreignOperation = "the operation is not one of this user. Use the `operation` of an error of kind 'unknown'";

/**
 * SELFMAN CALL request: a command of the client library. Replies come in any order, so a refusal carries the tag of
 * its call too. For that reason permissions are checked here, and not by the connection.
 */
export function planCall(request: Request, client: Client, context: CommandContext): Plan {
  const { users } = context;
  if (client.mustLogIn || (users !== undefined && rightsOf(client, users) === undefined))
    return fail('NOAUTH Authentication required.');
  if (client.transaction !== undefined) return fail('ERR SELFMAN CALL inside MULTI is not allowed');

  const parsed = parse(clientRequest, request.copy(2));
  if (!parsed.ok) return fail(`ERR invalid request: ${parsed.error}. SELFMAN CALL is for the client library`);
  if (parsed.value.kind === 'call') return planCommand(parsed.value, client, context);

  const reason = missingRule([], client, context);
  if (reason !== undefined) return answerWith(denial(0, reason));
  if (parsed.value.kind === 'phase')
    return answerWith({ ...parsed.value, unavailable: unavailableTo(client, context) });
  return answerWith({
    kind: 'welcome',
    systemId: context.systemId(),
    bindsTokens: context.level() >= levelFor.boundIds,
  });
}

/** The keys of the client's user that cannot be committed now, as that user names them. */
function unavailableTo(client: Client, { users, cellProbes }: CommandContext): readonly Range[] | undefined {
  const { space } = client;
  if (space === '') return cellProbes.unavailableIn(rightsOf(client, users)?.ranges ?? [fullRange]);
  return cellProbes.unavailableIn([prefixRange(space)])?.map(({ from, to }) => {
    return { from: from.slice(space.length), to: to?.startsWith(space) ? to.slice(space.length) : undefined };
  });
}

function planCommand(request: CallRequest, client: Client, context: CommandContext): Plan {
  const { tag, maxStalenessMs = 0 } = request;
  const parsed = parse(commandSchema, request.command);
  const rules = parsed.ok ? rulesFor(parsed.value) : undefined;
  if (!parsed.ok || rules === undefined) return answerWith(unsupported(tag, context));

  const missing = () => missingRule(rules, client, context) ?? missingKeys(parsed.value, client, context);
  const reason = missing();
  if (reason !== undefined) return answerWith(denial(tag, reason));

  const { user, space } = client;
  const tooLong = tooLongIn(parsed.value, client.prefix, context.level());
  if (tooLong !== undefined) return answerWith({ kind: 'done', tag, answer: tooLong });

  const signer = (space === '' ? context.users?.signer : context.stores) ?? unsigned;
  const command = withVerifiedOperation(parsed.value, user, signer);
  if (command === undefined) return answerWith(denial(tag, foreignOperation));

  const callClass = classOf(command);
  const mayBeOld = maxStalenessMs > 0 && (command.kind === 'get' || command.kind === 'range');
  return {
    kind: 'ask',
    command,
    renderReply: (reply, answer) => {
      // The user may have lost its permission while the request for changes waited.
      const lost = callClass === 'poll' ? missing() : undefined;
      write(reply, lost === undefined ? { kind: 'done', tag, answer } : denial(tag, lost));
    },
    call: {
      callClass,
      encoded: command === parsed.value && client.prefix === '' ? request.command : undefined,
      timeoutMs: Math.min(Math.max(request.timeoutMs, timeoutMs), callTimeoutMsMax),
      maxStalenessMs: mayBeOld ? maxStalenessMs : undefined,
      isEventual: request.isEventual,
      commit: request.commit,
      planFailure: (failure) => answerWith(replyToFailure(failure, tag, user, signer)),
    },
  };
}

function classOf(command: Command): CallClass {
  if (command.kind === 'changes') return command.waits && command.since !== undefined ? 'poll' : 'read';
  return (command.kind === 'transaction' ? command.commands.some(isRead) : isRead(command)) ? 'read' : 'write';
}

/** Undefined if the command asks for the outcome of an operation whose id this user did not get. */
function withVerifiedOperation(command: Command, user: string, signer: IdSigner): Command | undefined {
  if (command.kind !== 'resolve') return command;
  const operation = verifiedOperation(command, user, signer);
  return operation && { kind: 'resolve', ...operation };
}

/** Returns why the user may not run one of these commands. The user of a store may run all within its prefix. */
function missingRule(rules: readonly RuleName[], client: Client, context: CommandContext): string | undefined {
  if (context.users === undefined || client.space !== '') return undefined;
  const rights = rightsOf(client, context.users);
  const missing = [callRule, ...rules].find((rule) => {
    const [name = '', part = ''] = rule.split('|');
    return !rights?.mayRun(context.commands.get(name)!, part);
  });
  return missing && `user ${client.user} has no permission to run the '${missing}' command`;
}

function missingKeys(command: Command, client: Client, { users }: CommandContext): string | undefined {
  if (users === undefined) return undefined;
  const rights = rightsOf(client, users);
  if (rights?.mayUse(keysOf(command))) return undefined;
  return `user ${client.user} has no permission for these keys. It may use: ${rights?.user.keys.join(' ') || 'none'}`;
}

function replyToFailure(failure: Exclude<Reply, { kind: 'done' }>, tag: number, user: string, signer: IdSigner) {
  return failure.kind === 'unknown'
    ? ({ kind: 'unknown', tag, operation: signedOperation(failure.operation, user, signer) } as const)
    : ({ kind: 'refused', tag, reason: failure.reason, blockedBy: failure.blockedBy } as const);
}

function denial(tag: number, reason: string): ClientReply {
  return { kind: 'refused', tag, reason, blockedBy: 'denied' };
}

function unsupported(tag: number, { identity: { name, version } }: CommandContext): ClientReply {
  const text = `peer ${name} (version ${version}) does not accept this command from clients. If the client is newer, upgrade the peer`;
  return { kind: 'done', tag, answer: { kind: 'error', problem: 'malformed', text } };
}

function answerWith(message: ClientReply): Say {
  return replyWith((reply) => write(reply, message));
}

function write(reply: ReplyWriter, message: ClientReply): void {
  const bytes = encode(clientReply, message);
  if (message.kind !== 'done' || bytes.length <= callReplyBytesMax) return reply.bulk(bytes);

  const text = `the answer is larger than ${callReplyBytesMax} bytes: ask for less at once`;
  write(reply, { ...message, answer: { kind: 'error', problem: 'tooLarge', text } });
}
