import { encode, parse, type Schema } from '../../foundation/base/index.ts';
import type { Channel, ChannelListener } from '../swarm/index.ts';

/** Carries typed messages over a WebSocket or a data channel. */
export class BinaryChannel<Out, In> implements Channel<Out> {
  readonly #schemas: readonly [Schema<Out>, Schema<In>];
  readonly #listener: ChannelListener<In>;
  #transport: WebSocket | RTCDataChannel | undefined;
  #isClosed = false;

  constructor(schemas: readonly [Schema<Out>, Schema<In>], listener: ChannelListener<In>) {
    this.#schemas = schemas;
    this.#listener = listener;
  }

  get queuedBytes(): number {
    return this.#isClosed ? 0 : (this.#transport?.bufferedAmount ?? 0);
  }

  protected get isClosed(): boolean {
    return this.#isClosed;
  }

  attach(transport: WebSocket | RTCDataChannel): void {
    this.#transport = transport;
    transport.binaryType = 'arraybuffer';

    const onOpen = (): void => (this.#isClosed ? undefined : this.#listener.onOpen());
    transport.onopen = onOpen;

    // A data channel that the other side has created may be open already.
    if (transport.readyState === 'open') queueMicrotask(onOpen);
    transport.onclose = transport.onerror = () => this.fail();
    transport.onmessage = ({ data }: MessageEvent) => {
      if (this.#isClosed) return;
      const message = typeof data === 'string' ? undefined : parse(this.#schemas[1], new Uint8Array(data));
      if (message?.ok) this.#listener.onMessage(message.value);
      else this.fail();
    };
  }

  send(message: Out): void {
    if (this.#isClosed) return;
    try {
      this.#transport?.send(encode(this.#schemas[0], message) as Uint8Array<ArrayBuffer>);
    } catch {
      this.fail();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#transport?.close();
  }

  /** Closes the channel and tells the listener, but not within the present call. */
  fail(): void {
    queueMicrotask(() => {
      if (this.#isClosed) return;
      this.close();
      this.#listener.onClose();
    });
  }
}
