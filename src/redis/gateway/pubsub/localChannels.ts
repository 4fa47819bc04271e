import { type Bytes, copyBytes } from '../../../foundation/base/index.ts';
import { event, type InsideProvided, port, type Ref } from '../../../foundation/component/index.ts';
import { Client } from '../client.ts';
import type { Broker } from './broker.ts';
import { topicOf } from './topics.ts';

/** Shard channels for the program that embeds a peer. It needs no connection, and no permission. */
export const Channels = port('channels', {
  requests: {
    /** Calls `opened` once the other peers have the subscription. Each name has one listener. */
    listen: event<{ readonly name: string; readonly opened: Ref<void>; readonly messages: Ref<Bytes> }>(),
    unlisten: event<{ readonly name: string }>(),
    publish: event<{ readonly name: string; readonly payload: Bytes }>(),
  },
  indications: {},
});

export function serveChannels({ on }: InsideProvided<typeof Channels>, broker: Broker): void {
  const listeners = new Map<string, Client>();

  on.listen(({ name, opened, messages }) => {
    const client = new Client(0, '', 0);
    client.onMessage = (payload) => messages.tell(copyBytes(payload));
    listeners.set(name, client);

    broker.subscriptions.add(client, topicOf('shard', '', name));
    broker.whenKnown(() => opened.tell());
  });

  on.unlisten(({ name }) => {
    const client = listeners.get(name);
    listeners.delete(name);
    if (client !== undefined) broker.subscriptions.removeAll(client);
  });

  on.publish(({ name, payload }) => broker.publish(topicOf('shard', '', name), payload, () => undefined));
}
