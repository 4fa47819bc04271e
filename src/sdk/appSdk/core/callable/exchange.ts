import { type Bytes, encode } from '../../../../foundation/base/index.ts';
import type { Channel } from '../../../client/remote/index.ts';
import type { CallableHost } from './callableHost.ts';
import { channelOf } from './keys.ts';
import { envelopeBytesMax } from './limits.ts';
import { envelope, type InstanceMessage } from './messages.ts';
import { decoded } from './storedValues.ts';

type OnMessage = (from: string, message: InstanceMessage) => void;

interface Unsent {
  readonly messages: InstanceMessage[];
  size: number;
}

const messageOverheadBytes = 32;

/** Passes messages between instances, in batches. A message may be lost, but never arrives twice. */
export class Exchange {
  readonly channel: Channel;
  readonly #host: CallableHost;
  readonly #self: string;
  readonly #onMessage: OnMessage;
  readonly #unsent = new Map<string, Unsent>();

  constructor(host: CallableHost, self: string, onMessage: OnMessage) {
    this.#host = host;
    this.#self = self;
    this.#onMessage = onMessage;
    this.channel = host.listen(channelOf(self), (bytes) => this.#receive(bytes));
  }

  /** A message to this instance itself is handled at once. */
  send(to: string, message: InstanceMessage): void {
    if (to === this.#self) return this.#onMessage(to, message);
    if (this.#unsent.size === 0) this.#host.soon(() => this.flush());

    const unsent = this.#unsent.get(to) ?? { messages: [], size: 0 };
    this.#unsent.set(to, unsent);
    unsent.messages.push(message);
    unsent.size += messageOverheadBytes + sizeOf(message);
    if (unsent.size >= envelopeBytesMax) this.flush();
  }

  flush(): void {
    for (const [to, { messages }] of this.#unsent)
      this.channel.publish(channelOf(to), encode(envelope, { kind: 'messages', from: this.#self, messages }));
    this.#unsent.clear();
  }

  #receive(bytes: Bytes): void {
    const received = decoded(envelope, bytes);
    if (received === undefined) return;

    for (const message of received.messages) this.#onMessage(received.from, message);
  }
}

function sizeOf(message: InstanceMessage): number {
  if (message.kind === 'response') return message.outcome.text?.length ?? 0;
  if (message.kind === 'request') return message.to.name.length + message.args.length;
  return message.path.reduce((sum, { name }) => sum + name.length, 0);
}
