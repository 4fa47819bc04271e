import { rightsOf } from '../../access/accessCheck.ts';
import { defaultUser } from '../../access/userDirectory.ts';
import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import { listedClientIdsMax } from '../../limits.ts';
import { type Failure, fail, notAnInteger, type Plan, syntaxError } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { planInspection } from '../../pubsub/announcements.ts';
import type { ClientFilter } from '../../pubsub/messages.ts';
import { numberAt } from '../numbers.ts';
import { type ClientAction, idOf } from './clientActions.ts';

type Choice = Partial<ClientFilter>;

const everyClient: ClientFilter = {
  ids: undefined,
  exceptId: undefined,
  type: undefined,
  address: undefined,
  localAddress: undefined,
  user: undefined,
  space: undefined,
};

/** Client types of Redis. Replicas are no clients here. */
const types = new Map<string, ClientFilter['type']>([
  ['normal', 'normal'],
  ['master', 'replica'],
  ['slave', 'replica'],
  ['replica', 'replica'],
  ['pubsub', 'pubsub'],
]);

/** LIST, LIST TYPE type, or LIST ID id ... */
export function planList(request: Request, client: Client, context: CommandContext): Plan {
  const choice = listedIn(request);
  if ('kind' in choice) return choice;

  const action = actionOf('list', { ...choice, ...reachOf('list', client, context) }, client);
  return planInspection(action, context, (reply, lines) => reply.verbatim(lines.map((line) => `${line}\n`).join('')));
}

function listedIn(request: Request): Choice | Failure {
  if (request.count === 2) return {};

  const option = request.word(2);
  if (option === 'type' && request.count === 4) return typeAt(request, 3);
  if (option !== 'id' || request.count === 3) return syntaxError;
  if (request.count - 3 > listedClientIdsMax) return fail(`ERR name at most ${listedClientIdsMax} clients`);

  const ids = Array.from({ length: request.count - 3 }, (_, i) => numberAt(request, i + 3));
  return ids.every((id) => id !== undefined) ? { ids } : fail('ERR Invalid client ID');
}

/**
 * KILL address:port, or KILL with filters that must all match. The second form skips the calling client, unless SKIPME
 * no is given.
 */
export function planKill(request: Request, client: Client, context: CommandContext): Plan {
  const isOld = request.count === 3;
  const choice = isOld ? { address: request.text(2) } : killedIn(request, client, context);
  if ('kind' in choice) return choice;

  return planInspection(actionOf('kill', choice, client), context, (reply, ids) => {
    if (!isOld) reply.integer(ids.length);
    else if (ids.length > 0) reply.ok();
    else reply.error('ERR No such client');
    if (ids.includes(idOf(client))) client.isClosing = true;
  });
}

/** If a filter is given twice, the last one counts. */
function killedIn(request: Request, client: Client, context: CommandContext): Choice | Failure {
  if (request.count % 2 !== 0) return syntaxError;

  let whole: Choice = { exceptId: client.publicId };
  for (let i = 3; i < request.count; i += 2) {
    const choice = choiceAt(request, i, client, context);
    if ('kind' in choice) return choice;
    whole = { ...whole, ...choice };
  }

  return whole;
}

/** The filter whose value is at that index. */
function choiceAt(request: Request, index: number, client: Client, { users }: CommandContext): Choice | Failure {
  switch (request.word(index - 1)) {
    case 'addr':
      return { address: request.text(index) };
    case 'laddr':
      return { localAddress: request.text(index) };
    case 'type':
      return typeAt(request, index);
    case 'skipme':
      if (request.word(index) === 'yes') return { exceptId: client.publicId };
      return request.word(index) === 'no' ? { exceptId: undefined } : syntaxError;
    case 'user': {
      const user = request.key(index);
      const exists = user === defaultUser || users?.rightsOf(user) !== undefined;
      return exists ? { user } : fail(`ERR No such user '${user.slice(0, 128)}'`);
    }
    case 'id': {
      const id = numberAt(request, index);
      return id === undefined || id < 1 ? fail('ERR client-id should be greater than 0') : { ids: [id] };
    }
    default:
      return syntaxError;
  }
}

function typeAt(request: Request, index: number): Choice | Failure {
  const type = types.get(request.word(index));
  return type === undefined ? fail(`ERR Unknown client type '${request.key(index).slice(0, 128)}'`) : { type };
}

/** UNBLOCK id [TIMEOUT | ERROR]: the blocked client gets the reply of a timeout, or an error. */
export function planUnblock(request: Request, client: Client, context: CommandContext): Plan {
  const id = numberAt(request, 2);
  const reason = request.count === 3 ? 'timeout' : request.word(3);
  if (request.count > 4) return syntaxError;
  if (reason !== 'timeout' && reason !== 'error') return fail('ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR');
  if (id === undefined) return notAnInteger;

  const action = actionOf(reason, { ids: [id], ...reachOf('unblock', client, context) }, client);
  return planInspection(action, context, (reply, ids) => reply.integer(ids.length));
}

/** Without the permission for a subcommand, a user reaches only its own clients. */
function reachOf(subcommand: string, client: Client, { users, commands }: CommandContext): Choice {
  const isOpenSystem = users === undefined && client.space === '';
  const reachesAll = isOpenSystem || rightsOf(client, users)?.mayRun(commands.get('client')!, subcommand);
  return reachesAll ? {} : { user: client.user, space: client.space };
}

function actionOf(action: ClientAction['action'], choice: Choice, { publicId }: Client): ClientAction {
  return { kind: 'clients', filter: { ...everyClient, ...choice }, action, caller: publicId };
}
