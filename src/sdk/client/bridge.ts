import { type Bytes, encode } from '../../foundation/base/index.ts';
import { component, type Ref } from '../../foundation/component/index.ts';
import type { World } from '../../foundation/world/index.ts';
import { type Command, command as commands } from '../../store/command/index.ts';
import { type Reply, StorePort } from '../../store/router/index.ts';
import { OpenCalls } from './openCalls.ts';
import type { CallOptions, Channel } from './remote/index.ts';

/** Options of a call, if they differ from the default. */
export type CallWay = CallOptions;

/** Turns the events of a peer into promises. Each promise settles, also when the peer stops. */
export interface Bridge {
  /** The peer has stopped: every call is refused, and `sleep` returns at once. */
  readonly isOver: boolean;
  call(command: Command, timeoutMs: number, how?: CallWay): Promise<Reply>;
  /** A pause in the background does not keep a program from ending. */
  sleep(ms: number, isInBackground?: boolean): Promise<void>;
  /** A number in [0, 1). */
  fraction(): number;
  /** The id of the system, for resume tokens. Empty while older peers run, which could not read such a token. */
  readonly systemId?: (() => Promise<string>) | undefined;
  /** Subscribes to a shard channel. Missing for the records of the system. */
  readonly listen?: ((name: string, onMessage: (payload: Bytes) => void) => Channel) | undefined;
}

/** The bridge as the process sees it that stops the peer. */
export interface PeerBridge extends Bridge {
  /** Number of writes that are not answered yet. */
  readonly openWrites: number;
}

interface Ask {
  readonly command: Command;
  readonly encoded: Bytes;
  readonly timeoutMs: number;
  readonly tag: number;
  readonly how: CallWay;
}

interface BridgeInit {
  readonly world: World;
  readonly systemId?: Bridge['systemId'];
  readonly listen?: Bridge['listen'];
  /** Receives the bridge. */
  readonly hand: (bridge: PeerBridge) => void;
}

/**
 * The component through which ordinary asynchronous code calls the store: it turns the events of the store port into
 * promises.
 */
export const BridgeComponent = component('bridge', {
  requires: { access: StorePort },
  setup: (context, { world, systemId, listen, hand }: BridgeInit) => {
    const open = new OpenCalls();
    const reply = context.ref<Reply>((told) => open.end(told));
    const asks: Ref<Ask> = context.ref<Ask>(({ how, ...ask }) => {
      context.requires.access.emit.call({ ...ask, reply, connectionOrder: 0, ...how });
    });

    const pauses = context.ref<{ ms: number; done: () => void }>(({ ms, done }) => {
      const wake = context.ref<void>(() => open.wake(done));
      world.timer.after(ms, wake);
    });

    context.onStop(() => open.stop());
    hand({
      get isOver() {
        return open.isOver;
      },
      get openWrites() {
        return open.writes;
      },
      call: (command, timeoutMs, how = {}) =>
        new Promise((done) => {
          // An argument that cannot be encoded throws here, in the caller. Inside a component it would count as a bug
          // and stop the peer.
          const encoded = encode(commands, command);
          const tag = open.begin(command, done);
          if (tag !== undefined) asks.tell({ command, encoded, timeoutMs, tag, how });
        }),
      sleep: (ms) =>
        new Promise((done) => {
          if (open.pause(done)) pauses.tell({ ms, done });
        }),
      fraction: () => world.entropy.fraction(),
      systemId,
      listen,
    });
  },
});
