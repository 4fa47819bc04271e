import type { Bytes } from '../../../foundation/base/index.ts';
import type { InsideRequired, Ref } from '../../../foundation/component/index.ts';
import type { Channels } from '../../../redis/gateway/index.ts';
import type { Channel } from '../../../sdk/client/remote/index.ts';

export interface ChannelAccess {
  readonly emit: InsideRequired<typeof Channels>['emit'];
  ref<T>(handler: (value: T) => void): Ref<T>;
  /** Runs a function in a handler of the component that may emit. */
  send(task: () => void): void;
}

/** Subscribes to a shard channel at the gateway of this peer. */
export function embeddedChannel(
  { emit, ref, send }: ChannelAccess,
  name: string,
  onMessage: (payload: Bytes) => void,
): Channel {
  let state: 'opening' | 'open' | 'closed' = 'opening';

  send(() => {
    const opened = ref<void>(() => {
      if (state === 'opening') state = 'open';
    });

    // An exception of the program must not count as a fault of the peer.
    const messages = ref<Bytes>((payload) => queueMicrotask(() => state === 'closed' || onMessage(payload)));
    emit.listen({ name, opened, messages });
  });

  return {
    get isOpen() {
      return state === 'open';
    },
    failure: undefined,
    publish: (channel, payload) => send(() => emit.publish({ name: channel, payload })),
    close() {
      state = 'closed';
      send(() => emit.unlisten({ name }));
    },
  };
}
