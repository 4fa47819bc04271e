import { component, type Ref } from '../../foundation/component/index.ts';
import type { Command } from '../../store/command/index.ts';
import { type Call, type Reply, StorePort } from '../../store/router/index.ts';

/** Options of a command that is not executed in the usual way. */
export type AskWay = Pick<Call, 'maxStalenessMs' | 'isEventual' | 'commit'>;

/** A command for a peer, and the callback for its reply. */
export interface Ask {
  readonly command: Command;
  readonly timeoutMs: number;
  readonly how: AskWay;
  readonly done: (reply: Reply) => void;
}

export interface EmbeddedClientInit {
  /** Gets the reference through which the simulator reaches this component. */
  readonly hand: (ref: Ref<Ask>) => void;
}

/** A program that embeds a peer: calls its store and waits for the replies. */
export const EmbeddedClient = component('caller', {
  requires: { access: StorePort },
  setup: (context, { hand }: EmbeddedClientInit) => {
    const waiting = new Map<number, Ask>();
    let lastTag = 0;
    const reply = context.ref<Reply>((told) => {
      const ask = waiting.get(told.tag);
      waiting.delete(told.tag);
      ask?.done(told);
    });

    const take = context.ref<Ask>((ask) => {
      const tag = ++lastTag;
      waiting.set(tag, ask);
      const { command, timeoutMs, how } = ask;
      context.requires.access.emit.call({ command, timeoutMs, reply, tag, connectionOrder: 0, ...how });
    });

    hand(take);
  },
});
