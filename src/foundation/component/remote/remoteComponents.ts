import { assert, must, type Schema, unreachable } from '../../base/index.ts';
import type { Address, World } from '../../world/index.ts';
import {
  type AnyDefinition,
  type AnyHandle,
  type Context,
  component,
  type Definition,
  type Ports,
  parseWithRefs,
  type Recipient,
} from '../index.ts';
import { ExchangedRefs } from './exchangedRefs.ts';
import { hostComponent } from './hostedComponent.ts';
import { guestsMax, itemBytesMax, silenceMs, tickMs } from './limits.ts';
import { type FerryMessage, ferryProtocol, type Item } from './messages.ts';
import { ReliableStream } from './reliableStream.ts';
import type { RemoteEndpoint } from './remoteEndpoint.ts';
import type { RemoteEvent } from './remoteRef.ts';
import type { RemoteCallbacks, RemoteSession } from './remoteSession.ts';

/** A definition that other peers can run here, and the schema of its init. */
export interface Offer {
  readonly definition: AnyDefinition;
  readonly init: Schema<unknown>;
}

export function hostable<P extends Ports, R extends Ports, I>(definition: Definition<P, R, I>, init: Schema<I>): Offer {
  return { definition: definition as unknown as AnyDefinition, init: init as Schema<unknown> };
}

/** One end of the connection between a remote component and its owner's peer. */
interface Passage {
  readonly name: string;
  readonly to: Address;
  readonly reliableStream: ReliableStream;
  readonly references: ExchangedRefs;
  /** The request to create the component. It is repeated until the other peer answers. */
  opening: FerryMessage | undefined;
  readonly deliver: (item: Item) => void;
  readonly confirmed: () => void;
  readonly ended: (reason: string) => void;
}

const required = { network: ferryProtocol.port };
type FerryContext = Context<Record<never, never>, typeof required>;

/**
 * Runs components on other peers, hosts components for other peers, and transports their events. Create its `component`
 * once for each peer and connect it to the network.
 */
export class RemoteComponents {
  readonly #world: World;
  readonly #offers: ReadonlyMap<string, Offer>;
  readonly #passages = new Map<string, Passage>();
  #context: FerryContext | undefined;
  #isFlushDue = false;
  #guests = 0;
  /** Drawn at first use. A restarted peer draws a new one. */
  #home: string | undefined = undefined;

  constructor(world: World, offers: readonly Offer[]) {
    this.#world = world;
    this.#offers = new Map(offers.map((one) => [one.definition.name, one]));
  }

  get component(): Definition<Record<never, never>, typeof required, void> {
    return component('ferry', { requires: required, setup: (context) => this.#setUp(context) });
  }

  /** Asks a peer to create a component, and transports its events from now on. */
  create({ to, definition, init, post, deliver, confirmed, ended }: RemoteCallbacks): RemoteSession {
    const name = `a${this.#world.entropy.hex(16)}`;
    const ends = { deliver, confirmed, ended };
    const passage = this.#open(name, to, ends, post);
    passage.opening = { kind: 'open', passage: otherEnd(name), definition, init: init(passage.references) };
    this.#send(to, passage.opening);
    return this.#ticketOf(passage);
  }

  #open(
    name: string,
    to: Address,
    ends: Pick<Passage, 'deliver' | 'confirmed' | 'ended'>,
    post: Recipient<RemoteEvent>,
  ): Passage {
    const reliableStream = new ReliableStream(otherEnd(name), this.#nowMs());
    const home = (): string => (this.#home ??= this.#world.entropy.hex(16));
    const exchangedRefs = new ExchangedRefs({
      get home() {
        return home();
      },
      peer: to,
      send: (item) => this.#push(passage, item),
      countUnconfirmed: (number) => reliableStream.countFor(number),
      post,
    });
    const passage: Passage = { name, to, reliableStream, references: exchangedRefs, opening: undefined, ...ends };
    this.#passages.set(name, passage);
    return passage;
  }

  #ticketOf(passage: Passage): RemoteSession {
    const { name, to, reliableStream, references: exchangedRefs } = passage;
    const isOver = (): boolean => !this.#passages.has(name);
    return {
      send: (item) => {
        assert(!isOver(), () => `the connection to ${to} has ended`);
        this.#push(passage, item);
      },
      get isFull(): boolean {
        return reliableStream.isFull;
      },
      get isHalfEmpty(): boolean {
        return reliableStream.isHalfEmpty;
      },
      get isOver(): boolean {
        return isOver();
      },
      references: exchangedRefs,
      leave: () => {
        if (!this.#forget(passage, 'what came from there was killed or set up anew here')) return;
        this.#send(to, { kind: 'close', passage: otherEnd(name) });
      },
    };
  }

  #setUp(context: FerryContext): void {
    this.#context = context;
    const { network } = context.requires;
    network.on.received(({ from, message }) => this.#hear(from, message));

    const tick = context.ref(() => {
      this.#tick();
      this.#world.timer.after(tickMs, tick);
    });

    context.onStart(() => tick.tell(undefined));
  }

  #nowMs(): number {
    return this.#world.clock.monotonicMs();
  }

  #send(to: Address, message: FerryMessage): void {
    assert(this.#context !== undefined, 'create the component of RemoteComponents before using it');
    this.#context.requires.network.emit.send({ to, message });
  }

  #push({ reliableStream }: Passage, item: Item): void {
    assert(
      item.payload.length <= itemBytesMax,
      () => `an event of ${item.payload.length} bytes is too large to be ferried`,
    );
    reliableStream.push(item, this.#nowMs());
    this.#flushAtTurnEnd();
  }

  #flushAtTurnEnd(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    this.#context?.atTurnEnd(() => this.#flush());
  }

  #flush(): void {
    this.#isFlushDue = false;
    const nowMs = this.#nowMs();
    for (const { to, reliableStream, opening } of this.#passages.values()) {
      // Events that arrive before the component exists would have no receiver.
      if (opening === undefined) for (const message of reliableStream.outgoing(nowMs)) this.#send(to, message);
    }
  }

  #tick(): void {
    const nowMs = this.#nowMs();
    for (const passage of [...this.#passages.values()]) {
      const silentMs = nowMs - passage.reliableStream.lastHeardMs;
      if (silentMs > silenceMs) this.#end(passage, `nothing was heard of ${passage.to} for ${silenceMs} ms`);
      else if (passage.opening !== undefined) this.#send(passage.to, passage.opening);
    }
    this.#flush();
  }

  #end(passage: Passage, reason: string): void {
    if (this.#forget(passage, reason)) passage.ended(reason);
  }

  /** Returns false if the connection was already removed. */
  #forget({ name, references: exchangedRefs }: Passage, reason: string): boolean {
    const isKnown = this.#passages.delete(name);
    if (isKnown) exchangedRefs.end(reason);
    return isKnown;
  }

  #hear(from: Address, message: FerryMessage): void {
    const passage = this.#passages.get(message.passage);
    switch (message.kind) {
      case 'open':
        if (passage === undefined) this.#welcome(from, message);
        else this.#send(from, firstWord(message.passage));
        return;
      case 'items':
        if (passage === undefined)
          this.#send(from, { kind: 'gone', passage: otherEnd(message.passage), reason: 'it is not there' });
        else this.#take(passage, message);
        return;
      case 'gone':
        if (passage !== undefined) this.#end(passage, message.reason);
        return;
      case 'close':
        if (passage !== undefined) this.#end(passage, 'it is wanted no more');
        return;
      default:
        unreachable(message);
    }
  }

  #take(passage: Passage, message: Extract<FerryMessage, { kind: 'items' }>): void {
    passage.opening = undefined;
    for (const item of passage.reliableStream.hear(message, this.#nowMs())) passage.deliver(item);
    passage.confirmed();
    this.#flushAtTurnEnd();
  }

  /** Creates the component that another peer requests, or answers why it cannot. */
  #welcome(from: Address, { passage: name, definition, init }: Extract<FerryMessage, { kind: 'open' }>): void {
    const refuse = (reason: string): void => this.#send(from, { kind: 'gone', passage: otherEnd(name), reason });
    const offered = this.#offers.get(definition);
    if (offered === undefined) return refuse(`${definition} is not offered there`);
    if (this.#guests >= guestsMax) return refuse(`${guestsMax} guests are there already`);

    let guest: AnyHandle | undefined;
    let remoteEndpoint: RemoteEndpoint | undefined;
    const there = (): RemoteEndpoint => must(remoteEndpoint, () => `${definition} has no endpoint yet`);
    const passage = this.#open(
      name,
      from,
      {
        deliver: (item) => there().heard.tell(item),
        confirmed: () => remoteEndpoint?.resume(),
        ended: () => guest?.kill(),
      },
      { tell: (told) => there().post.tell(told) },
    );
    const known = parseWithRefs(passage.references, offered.init, init);

    if (!known.ok) {
      this.#forget(passage, known.error);
      return refuse(known.error);
    }

    this.#guests++;
    const failed = (): void => {
      this.#guests--;
      if (this.#forget(passage, 'what was placed there is gone')) refuse('it failed there');
    };

    const moored = (made: RemoteEndpoint): void => {
      remoteEndpoint = made;
      made.board(this.#ticketOf(passage));
    };

    const lodging = { definition: offered.definition, init: known.value, moored, failed };
    try {
      guest = this.#context!.create(hostComponent(lodging), undefined, { name, supervise: { on: 'destroy' } });
    } catch (error) {
      // This is a fault of the requesting peer, not of this one.
      const reason = `its set-up failed there: ${error instanceof Error ? error.message : String(error)}`;
      this.#guests--;
      this.#forget(passage, reason);
      return refuse(reason);
    }

    if (this.#passages.has(name)) this.#send(from, firstWord(name));
  }
}

/** The names of a connection's two ends differ in the first letter, because a peer can place a component on itself. */
function otherEnd(name: string): string {
  return (name.startsWith('a') ? 'b' : 'a') + name.slice(1);
}

/** The first message to the other end, which confirms that this end exists. */
function firstWord(name: string): FerryMessage {
  return { kind: 'items', passage: otherEnd(name), first: 0, received: 0, items: [] };
}
