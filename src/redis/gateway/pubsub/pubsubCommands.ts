import type { Key } from '../../../foundation/base/index.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { type CommandEntry, entriesOf, noKeys } from '../commandEntry.ts';
import { planSubcommand, type Subcommand } from '../commands/subcommands.ts';
import { channelBytesMax, countedChannelsMax, pipelinedPublishBytes } from '../limits.ts';
import { deferred, type Failure, fail, noCommand, type Plan } from '../plan.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import type { Request } from '../protocol/request.ts';
import { nameOf, type TopicKind, topicOf } from './topics.ts';

const entry = entriesOf('pubsub', noKeys);
const alone = entriesOf('pubsub', noKeys, 'alone');
const flags = 'pubsub noscript loading stale';
const publishing = 'pubsub loading stale fast';
const longName = fail(`ERR the name of a channel or pattern is longer than ${channelBytesMax} bytes`);

/** Publish and subscribe, over all peers. */
export const pubsubCommands: readonly CommandEntry[] = [
  alone('subscribe', -2, flags, '2.0.0', 'Listens for messages in channels.', subscribeTo('channel')),
  alone('psubscribe', -2, flags, '2.0.0', 'Listens in the channels that match patterns.', subscribeTo('pattern')),
  alone('ssubscribe', -2, flags, '7.0.0', 'Listens for messages in shard channels.', subscribeTo('shard')),
  alone('unsubscribe', -1, flags, '2.0.0', 'Stops listening in channels.', unsubscribeFrom('channel')),
  alone('punsubscribe', -1, flags, '2.0.0', 'Stops listening for patterns.', unsubscribeFrom('pattern')),
  alone('sunsubscribe', -1, flags, '7.0.0', 'Stops listening in shard channels.', unsubscribeFrom('shard')),
  entry('publish', 3, publishing, '2.0.0', 'Sends a message to a channel.', publishTo('channel')),
  entry('spublish', 3, publishing, '7.0.0', 'Sends a message to a shard channel.', publishTo('shard')),
  alone('pubsub', -2, 'pubsub loading stale', '2.8.0', 'Lists channels and counts subscribers.', (...args) =>
    planSubcommand('pubsub', subcommands, ...args),
  ),
];

const subcommands: ReadonlyMap<string, Subcommand> = new Map<string, Subcommand>([
  ['channels', { arity: -2, plan: listChannels('channel') }],
  ['shardchannels', { arity: -2, plan: listChannels('shard') }],
  ['numsub', { arity: -2, plan: countSubscribers('channel') }],
  ['shardnumsub', { arity: -2, plan: countSubscribers('shard') }],
  ['numpat', { arity: 2, plan: planPatternCount }],
]);

/** In RESP2 a client with subscriptions could not tell other replies from messages. */
export function refuseSubscribed(name: string, client: Client): Failure | undefined {
  if (!client.isSubscribed || client.protocol === 3 || /^([ps]?(un)?subscribe|ping|quit|reset)$/.test(name))
    return undefined;
  return noCommand(
    `ERR Can't execute '${name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
  );
}

function isTooLong(names: readonly Key[]): boolean {
  return names.some(({ length }) => length > channelBytesMax);
}

/** A name, and the number of the client's subscriptions after the change. */
type Confirmation = readonly [name: Key | undefined, count: number];

function confirmationOf(
  { subscriptions: { channel, pattern, shard } }: Client,
  kind: TopicKind,
  name?: Key,
): Confirmation {
  return [name, kind === 'shard' ? shard.size : channel.size + pattern.size];
}

/** Confirmations are pushes, which CLIENT REPLY does not suppress. */
function confirm(reply: ReplyWriter, type: string, confirmations: readonly Confirmation[]): void {
  reply.isSilent = false;
  for (const [name, count] of confirmations) {
    reply.push(3);
    reply.bulkKey(type);
    if (name === undefined) reply.nil();
    else reply.bulkKey(name);
    reply.integer(count);
  }
}

function subscribeTo(kind: TopicKind): CommandEntry['plan'] {
  return (request, client, { broker, clientRegistry, keyspaceEvents }) => {
    const type = request.word(0);
    const names = request.keys(1);
    if (isTooLong(names)) return longName;

    const topics = names.map((name) => topicOf(kind, client.space, name));
    const start = (done: (result: readonly Confirmation[] | string) => void): void => {
      // An earlier command of the same transaction may have disconnected the client.
      if (!clientRegistry.has(client.id)) return done([]);

      const limit = broker.subscriptions.limitFor(topics);
      if (limit !== undefined) return done(`ERR this peer has reached its limit of ${limit}`);

      const confirmations = topics.map((topic) => {
        broker.subscriptions.add(client, topic);
        return confirmationOf(client, kind, nameOf(topic));
      });

      broker.whenKnown(() => keyspaceEvents.whenFollowing(() => done(confirmations)));
    };

    const plan = deferred(start, (reply, result) =>
      typeof result === 'string' ? reply.error(result) : confirm(reply, type, result),
    );
    return { ...plan, topics };
  };
}

function unsubscribeFrom(kind: TopicKind): CommandEntry['plan'] {
  return (request, client, { broker }) => {
    const type = request.word(0);
    const given = request.keys(1);
    const start = (done: (result: readonly Confirmation[]) => void): void => {
      const own = client.subscriptions[kind];
      const confirmations = (given.length > 0 ? given : [...own.keys()]).map((name) => {
        const topic = own.get(name);
        if (topic !== undefined) broker.subscriptions.remove(client, topic);
        return confirmationOf(client, kind, name);
      });
      done(confirmations.length > 0 ? confirmations : [confirmationOf(client, kind)]);
    };
    return deferred(start, (reply, confirmations) => confirm(reply, type, confirmations));
  };
}

function publishTo(kind: TopicKind): CommandEntry['plan'] {
  return (request, { space }, { broker }) => {
    const name = request.key(1);
    if (isTooLong([name])) return longName;

    const channel = topicOf(kind, space, name);
    const payload = request.copy(2);
    const plan = deferred<number>(
      (done) => broker.publish(channel, payload, done),
      (reply, receivers) => reply.integer(receivers),
    );
    return { ...plan, topics: [channel], isExclusive: payload.length > pipelinedPublishBytes };
  };
}

function listChannels(kind: TopicKind): Subcommand['plan'] {
  return (request, { space }, { broker }) => {
    if (request.count > 3)
      return fail(`ERR unknown subcommand or wrong number of arguments for '${request.key(1)}'. Try PUBSUB HELP.`);
    const pattern = request.count === 3 ? request.key(2) : '*';
    if (isTooLong([pattern])) return longName;
    return deferred<readonly Key[]>(
      (done) => broker.list(topicOf(kind, space, pattern), done),
      (reply, topics) => {
        reply.array(topics.length);
        for (const topic of topics) reply.bulkKey(nameOf(topic));
      },
    );
  };
}

function countSubscribers(kind: TopicKind): Subcommand['plan'] {
  return (request, { space }, { broker }) => {
    const names = request.keys(2);
    if (isTooLong(names)) return longName;
    if (names.length > countedChannelsMax) return fail(`ERR name at most ${countedChannelsMax} channels`);

    const topics = names.map((name) => topicOf(kind, space, name));
    return deferred<readonly number[]>(
      (done) => broker.count(topics, done),
      (reply, counts) => {
        reply.array(2 * names.length);
        for (const [i, name] of names.entries()) {
          reply.bulkKey(name);
          reply.integer(counts[i]!);
        }
      },
    );
  };
}

function planPatternCount(_request: Request, { space }: Client, { broker }: CommandContext): Plan {
  return deferred<readonly Key[]>(
    (done) => broker.list(topicOf('pattern', space, '*'), done),
    (reply, patterns) => reply.integer(patterns.length),
  );
}
