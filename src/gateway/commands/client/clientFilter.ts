import { defaultUser } from '../../access/userDirectory.ts';
import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import { type Failure, fail, notAnInteger, type Plan, replyWith, syntaxError } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt } from '../numbers.ts';

type ClientFilter = (one: Client) => boolean;

const all: ClientFilter = () => true;
const none: ClientFilter = () => false;
/** Client types of Redis. Replicas are no clients here. */
const types: ReadonlyMap<string, ClientFilter> = new Map<string, ClientFilter>([
  ['normal', ({ isSubscribed }) => !isSubscribed],
  ['master', none],
  ['slave', none],
  ['replica', none],
  ['pubsub', ({ isSubscribed }) => isSubscribed],
]);

/** LIST, LIST TYPE type, or LIST ID id ... */
export function planList(request: Request, _client: Client, commandContext: CommandContext): Plan {
  if (request.count === 2) return listOf(all, commandContext);

  const option = request.word(2);
  if (option === 'type' && request.count === 4) {
    const clientFilter = typeAt(request, 3);
    return typeof clientFilter === 'function' ? listOf(clientFilter, commandContext) : clientFilter;
  }

  if (option !== 'id' || request.count === 3) return syntaxError;

  const ids = new Set<number | undefined>();
  for (let i = 3; i < request.count; i++) ids.add(numberAt(request, i));
  return ids.has(undefined) ? fail('ERR Invalid client ID') : listOf(({ id }) => ids.has(id), commandContext);
}

export function listOf(clientFilter: ClientFilter, commandContext: CommandContext): Plan {
  return replyWith((reply) => {
    const nowMs = commandContext.world.clock.monotonicMs();
    const lines = [...commandContext.clientRegistry.values()]
      .filter(clientFilter)
      .map((one) => `${one.describe(nowMs, commandContext.identity.address)}\n`);
    reply.verbatim(lines.join(''));
  });
}

/**
 * KILL address:port, or KILL with filters that must all match. The second form skips the calling client, unless SKIPME
 * no is given.
 */
export function planKill(request: Request, client: Client, commandContext: CommandContext): Plan {
  const isOld = request.count === 3;
  const clientFilters = isOld ? [addressAt(request, 2)] : choicesOf(request, client, commandContext);
  if ('kind' in clientFilters) return clientFilters;
  return replyWith((reply) => {
    const chosen = [...commandContext.clientRegistry.values()].filter((one) =>
      clientFilters.every((clientFilter) => clientFilter(one)),
    );
    for (const one of chosen) if (one !== client) commandContext.disconnect(one);
    if (!isOld) reply.integer(chosen.length);
    else if (chosen.length > 0) reply.ok();
    else reply.error('ERR No such client');
    if (chosen.includes(client)) client.isClosing = true;
  });
}

/** If a filter is given twice, the last one counts. */
function choicesOf(request: Request, client: Client, context: CommandContext): ClientFilter[] | Failure {
  if (request.count % 2 !== 0) return syntaxError;

  const others: ClientFilter = (one) => one !== client;
  const clientFilters = new Map([['skipme', others]]);
  for (let i = 2; i < request.count; i += 2) {
    const name = request.word(i);
    const clientFilter =
      name === 'skipme' ? skippingAt(request, i + 1, others) : choiceAt(request, i + 1, name, context);
    if (typeof clientFilter !== 'function') return clientFilter;
    clientFilters.set(name, clientFilter);
  }

  return [...clientFilters.values()];
}

function skippingAt(request: Request, index: number, others: ClientFilter): ClientFilter | Failure {
  const word = request.word(index);
  if (word === 'yes') return others;
  return word === 'no' ? all : syntaxError;
}

function choiceAt(request: Request, index: number, name: string, { users }: CommandContext): ClientFilter | Failure {
  if (name === 'addr') return addressAt(request, index);
  if (name === 'type') return typeAt(request, index);
  if (name === 'user') {
    const user = request.key(index);
    const exists = user === defaultUser || users?.rightsOf(user) !== undefined;
    return exists ? (one) => one.user === user : fail(`ERR No such user '${user.slice(0, 128)}'`);
  }

  if (name !== 'id') return syntaxError;

  const id = numberAt(request, index);
  return id === undefined || id < 1 ? fail('ERR client-id should be greater than 0') : (one) => one.id === id;
}

function addressAt(request: Request, index: number): ClientFilter {
  const address = request.text(index);
  return ({ remote }) => remote === address;
}

function typeAt(request: Request, index: number): ClientFilter | Failure {
  return types.get(request.word(index)) ?? fail(`ERR Unknown client type '${request.key(index).slice(0, 128)}'`);
}

/** UNBLOCK id [TIMEOUT | ERROR]: the blocked client gets the reply of a timeout, or an error. */
export function planUnblock(request: Request, _client: Client, commandContext: CommandContext): Plan {
  const id = numberAt(request, 2);
  const reason = request.count === 3 ? 'timeout' : request.word(3);
  if (request.count > 4) return syntaxError;
  if (reason !== 'timeout' && reason !== 'error') {
    return fail('ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR');
  }

  if (id === undefined) return notAnInteger;

  const error = reason === 'error' ? 'UNBLOCKED client unblocked via CLIENT UNBLOCK' : undefined;
  return replyWith((reply) => reply.integer(commandContext.blockedClients.release(id, error) ? 1 : 0));
}
