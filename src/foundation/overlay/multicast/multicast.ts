import type { Bytes } from '../../base/index.ts';
import { type Context, component, event, port, type Ref } from '../../component/index.ts';
import { type Address, Links } from '../../world/index.ts';
import { Ring, type RingWorld, type Surroundings } from '../ring/index.ts';
import { type Answer, AnswerCollector } from './answerCollector.ts';
import { type DelegatedRange, type Delegation, delegationsOf, heldBy } from './delegation.ts';
import { common, type KeySet, noKeys, without } from './keySet.ts';
import { askAgainMs, askMs, askTriesMax, depthMax, gatheringsMax, patiencePart } from './limits.ts';
import { type GroupMessage, groupProtocol, type MessageId, type Spread } from './messages.ts';
import { RecentMessages } from './recentMessages.ts';

/** A message that this peer received because it holds some of the keys. */
export interface Delivered {
  readonly origin: Address;
  /** A name that distinguishes the users of this port. */
  readonly topic: string;
  readonly payload: Bytes;
  /** The part of the message's keys that this peer holds. */
  readonly keys: KeySet;
  /** Number of messages on the way here. */
  readonly depth: number;
  /** Receives the answer; undefined if none is requested. */
  readonly reply: Ref<Bytes> | undefined;
}

/** The answers to a question, and the keys without an answer. */
export interface Gathered {
  readonly answers: readonly Answer[];
  readonly missing: KeySet;
}

/** A message to the holders of some keys. */
export interface Message {
  readonly topic: string;
  readonly keys: KeySet;
  readonly payload: Bytes;
}

/** Sends one message to the holders of many keys: to all peers, to those of a range, or to those of some keys. */
export const Multicast = port('groups', {
  requests: {
    /** Sends a message to all holders of some keys, with one message per peer. There is no confirmation. */
    tell: event<Message>(),
    /** Like `tell`, and collects the answers. Keys without an answer are requested again a few times. */
    ask: event<Message & { readonly reply: Ref<Gathered> }>(),
  },
  indications: {
    delivered: event<Delivered>(),
  },
});

export interface MulticastPeerInit {
  readonly world: RingWorld;
  /** The address on which this peer listens. */
  readonly address: Address;
}

const ports = {
  provides: { groups: Multicast },
  requires: { ring: Ring, network: groupProtocol.port, links: Links },
} as const;
type Means = Context<typeof ports.provides, typeof ports.requires>;

/** One peer's part in multicast. It passes messages on over the pointers of its ring. */
export const MulticastPeer = component('groups', {
  ...ports,
  setup: (context, init: MulticastPeerInit) => void new Peer(context, init),
});

/** A message that this peer has to pass on. `timeoutMs` is 0 if no answers are requested. */
interface Delivery extends DelegatedRange {
  readonly id: MessageId;
  readonly topic: string;
  readonly payload: Bytes;
  readonly depth: number;
  readonly timeoutMs: number;
}

/** A question of this peer, with the answers so far. */
interface MulticastRequest {
  readonly delivery: Omit<Delivery, 'keys' | 'limit' | 'isLimitTold'>;
  readonly answers: Map<Address, Answer>;
  readonly reply: Ref<Gathered>;
  missing: KeySet;
  triesLeft: number;
}

class Peer {
  readonly #context: Means;
  readonly #init: MulticastPeerInit;
  readonly #recentMessages = new RecentMessages();
  /** Collectors of answers, by the token of the delegation. */
  readonly #gatherings = new Map<number, { readonly answerCollector: AnswerCollector; readonly delivery: Delivery }>();
  #lastToken = 0;
  #lastNumber: number;

  constructor(context: Means, init: MulticastPeerInit) {
    this.#context = context;
    this.#init = init;

    // After a restart a peer must not reuse the numbers of its previous generation.
    this.#lastNumber = Math.floor(init.world.entropy.fraction() * 2 ** 32);
    const { provides, requires } = context;
    provides.groups.on.tell((message) => this.#tell(message));
    provides.groups.on.ask(({ reply, ...message }) => this.#ask(message, reply));
    requires.network.on.received(({ from, message }) => this.#receive(from, message));
    requires.links.on.down(({ address }) => this.#lose(address));
  }

  #tell({ topic, keys, payload }: Message): void {
    this.#survey((surroundings) => {
      const area = { keys, limit: surroundings.place.self.id, isLimitTold: true };
      this.#spread(surroundings, { ...area, id: this.#nextId(), topic, payload, depth: 0, timeoutMs: 0 }, undefined);
    });
  }

  #ask({ topic, keys, payload }: Message, reply: Ref<Gathered>): void {
    const delivery = { id: this.#nextId(), topic, payload, depth: 0, timeoutMs: askMs };
    this.#inquire({ delivery, answers: new Map(), reply, missing: keys, triesLeft: askTriesMax });
  }

  /** Asks for the missing keys until there are none or no tries are left. */
  #inquire(multicastRequest: MulticastRequest): void {
    multicastRequest.triesLeft--;
    const answerCollector = new AnswerCollector(({ covered, answers }) => {
      for (const answer of answers) multicastRequest.answers.set(answer.from, answer);
      multicastRequest.missing = without(multicastRequest.missing, covered);
      if (multicastRequest.missing.length > 0 && multicastRequest.triesLeft > 0)
        this.#after(askAgainMs, () => this.#inquire(multicastRequest));
      else
        multicastRequest.reply.tell({
          answers: [...multicastRequest.answers.values()],
          missing: multicastRequest.missing,
        });
    });
    this.#survey((surroundings) => {
      const area = { keys: multicastRequest.missing, limit: surroundings.place.self.id, isLimitTold: true };
      this.#spread(surroundings, { ...area, ...multicastRequest.delivery }, answerCollector);
    });
  }

  #receive(from: Address, message: GroupMessage): void {
    if (message.kind === 'spread') return this.#see(from, message);
    const found = this.#gatherings.get(message.token);
    this.#gatherings.delete(message.token);
    found?.answerCollector.close(message.token, message.covered, message.answers);
  }

  #see(from: Address, { kind, token, ...delivery }: Spread): void {
    const tellParent = ({ covered, answers }: AnswerCollector): void =>
      this.#send(from, { kind: 'gathered', token, covered, answers });
    const answerCollector = delivery.timeoutMs === 0 ? undefined : new AnswerCollector(tellParent);
    this.#survey((surroundings) => this.#spread(surroundings, delivery, answerCollector));
  }

  /** Delivers a message to this peer if it holds some of the keys, and passes it on. */
  #spread(surroundings: Surroundings, delivery: Delivery, answerCollector: AnswerCollector | undefined): void {
    if (answerCollector !== undefined) this.#after(delivery.timeoutMs, () => this.#end(answerCollector));
    this.#passOn(surroundings, delivery, answerCollector);
    this.#deliver(delivery, common(delivery.keys, heldBy(surroundings)), answerCollector);
  }

  #passOn(surroundings: Surroundings, delivery: Delivery, answerCollector: AnswerCollector | undefined): void {
    if (delivery.depth >= depthMax) return;
    const timeoutMs = Math.floor(delivery.timeoutMs * patiencePart);
    const { id, topic, payload } = delivery;
    for (const delegation of delegationsOf(surroundings, delivery)) {
      if (answerCollector !== undefined && this.#gatherings.size >= gatheringsMax) return;
      const { keys, limit, isLimitTold } = delegation;
      const token = answerCollector === undefined ? 0 : this.#expect(delegation, delivery, answerCollector);
      const depth = delivery.depth + 1;
      const spread = { id, topic, payload, keys, limit, isLimitTold, depth, token, timeoutMs };
      this.#send(delegation.to.address, { kind: 'spread', ...spread });
    }
  }

  #expect(delegation: Delegation, delivery: Delivery, answerCollector: AnswerCollector): number {
    this.#lastToken = (this.#lastToken + 1) >>> 0;
    answerCollector.expect(this.#lastToken, delegation);
    this.#gatherings.set(this.#lastToken, { answerCollector, delivery });
    return this.#lastToken;
  }

  #deliver({ id, topic, payload, depth }: Delivery, keys: KeySet, answerCollector: AnswerCollector | undefined): void {
    if (keys.length === 0) return answerCollector?.closeOwn(noKeys, []);

    const from = this.#init.address;
    const isNew = this.#recentMessages.isNew(id);
    if (answerCollector !== undefined)
      this.#recentMessages.await(id, (value) => answerCollector.closeOwn(keys, [{ from, value }]));
    if (!isNew) return;

    const reply = this.#context.ref((value: Bytes) => this.#recentMessages.answer(id, value));
    const { origin } = id;
    const isQuery = answerCollector !== undefined;
    this.#context.provides.groups.emit.delivered({
      origin,
      topic,
      payload,
      keys,
      depth,
      reply: isQuery ? reply : undefined,
    });
  }

  /** A peer is gone: messages that were delegated to it are sent another way, over the other known peers (GROUP-3). */
  #lose(address: Address): void {
    for (const { answerCollector, delivery } of [...this.#gatherings.values()]) {
      for (const [token, delegation] of answerCollector.openWith(address)) {
        this.#gatherings.delete(token);
        const { keys, limit, isLimitTold } = delegation;
        this.#survey((surroundings) => {
          this.#passOn(surroundings, { ...delivery, keys, limit, isLimitTold }, answerCollector);
          answerCollector.close(token, noKeys, []);
        });
      }
    }
  }

  /** The timeout is over: the answers so far are the result. */
  #end(answerCollector: AnswerCollector): void {
    for (const token of answerCollector.tokens) this.#gatherings.delete(token);
    answerCollector.end();
  }

  #nextId(): MessageId {
    this.#lastNumber = (this.#lastNumber + 1) >>> 0;
    return { origin: this.#init.address, number: this.#lastNumber };
  }

  #survey(hear: (surroundings: Surroundings) => void): void {
    this.#context.requires.ring.emit.survey({ reply: this.#context.ref(hear) });
  }

  #send(to: Address, message: GroupMessage): void {
    this.#context.requires.network.emit.send({ to, message });
  }

  #after(delayMs: number, run: () => void): void {
    this.#init.world.timer.after(delayMs, this.#context.ref(run));
  }
}
