import { timingSafeEqual } from 'node:crypto';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { type Infer, parse, record, type Schema, text, varint } from '../../../../foundation/base/index.ts';
import {
  type CopyReply,
  type CopyRequest,
  copyReply,
  copyRequest,
  type Link,
  type LinkListener,
} from '../../../volume/index.ts';
import { linkPollMs } from '../../links/index.ts';
import {
  batchBytesMax,
  greetingBytesMax,
  greetingMsMax,
  messageBytesMax,
  redialMsMax,
  redialStepMs,
} from '../limits.ts';
import { FrameStream } from './frameStream.ts';

/** The first message of a link. Without TLS only its token protects the link. `bytes`: the size of the primary's copy. */
const greeting = record({ token: text, id: text, term: varint, bytes: varint });
export type Greeting = Omit<Infer<typeof greeting>, 'token'>;

/** The `bytes` of a primary that has not mounted. They fit on no disk, so even a copy of version 0.6.0 keeps its image. */
export const unmountedBytes = Number.MAX_SAFE_INTEGER;

export type FollowerLink = Link<CopyReply, CopyRequest>;

export interface CopyLinksHost {
  /** Returns a paused stream to the volume process of a peer. */
  connect(peer: string): Promise<Duplex>;
  /** Returns false if no copy can take the link now. */
  accept(greeting: Greeting, link: FollowerLink): boolean;
}

/** The links between the copies of volumes. Each has a stream of its own, so that a stalled one holds up no other. */
export class CopyLinks {
  readonly #host: CopyLinksHost;
  /** By peer: the attempts that have failed since the last success. */
  readonly #failures = new Map<string, number>();
  /** A secret that all peers know. Undefined until the first order. */
  token: string | undefined;

  constructor(host: CopyLinksHost) {
    this.#host = host;
  }

  dial(peer: string, about: Greeting): Link<CopyRequest, CopyReply> {
    const frames = new FrameStream();
    frames.send(greeting, { ...about, token: this.token! }, true);
    void this.#connect(peer, frames);

    return {
      listen: (listener) => listenTo(frames, copyReply, listener),
      send: (request) => frames.send(copyRequest, request, isUrgent(request)),
      close: () => frames.close(),
    };
  }

  /** The order for the term of a link may arrive a moment after it. */
  async serve(stream: Duplex): Promise<void> {
    const frames = new FrameStream();
    const timeout = setTimeout(() => frames.fail(), greetingMsMax);
    const first = firstFrameOf(frames);
    frames.open(stream);

    const found = parse(greeting, await first);
    if (!found.ok || !this.#isToken(found.value.token)) return frames.close();

    const link = followerLinkOf(frames);
    while (!frames.isClosed && !this.#host.accept(found.value, link)) await pause(linkPollMs);
    clearTimeout(timeout);
  }

  async #connect(peer: string, frames: FrameStream): Promise<void> {
    const failures = (this.#failures.get(peer) ?? 0) + 1;

    try {
      frames.open(await this.#host.connect(peer));
      this.#failures.delete(peer);
    } catch {
      this.#failures.set(peer, failures);
      setTimeout(() => frames.fail(), Math.min(redialMsMax, failures * redialStepMs));
    }
  }

  #isToken(token: string): boolean {
    if (this.token === undefined) return false;

    const own = Buffer.from(this.token);
    const given = Buffer.from(token);
    return own.length === given.length && timingSafeEqual(own, given);
  }
}

/** Resolves with no bytes if the stream ends before. */
function firstFrameOf(frames: FrameStream): Promise<Buffer> {
  return new Promise((resolve) => {
    const onFrame = (frame: Buffer): void => {
      frames.listen(undefined);
      resolve(frame);
    };

    frames.listen({ bytesMax: greetingBytesMax, onFrame, onClose: () => resolve(Buffer.alloc(0)) });
  });
}

function followerLinkOf(frames: FrameStream): FollowerLink {
  /** `isUrgent`: the primary may wait for the reply. */
  const open: { readonly isSync: boolean; readonly isUrgent: boolean }[] = [];
  let openSyncs = 0;

  return {
    listen: (listener) =>
      listenTo(frames, copyRequest, {
        onClose: () => listener.onClose(),
        onMessage: (request) => {
          open.push({ isSync: request.kind === 'sync', isUrgent: !isSmallWrite(request) });
          if (request.kind === 'sync') openSyncs++;
          listener.onMessage(request);
        },
      }),
    send: (reply) => {
      const request = open.shift()!;
      if (request.isSync) openSyncs--;

      // The kernel sends one flush at a time. So with several further ones, none waits for this copy.
      frames.send(copyReply, reply, request.isUrgent && !(request.isSync && openSyncs > 1));
    },
    close: () => frames.close(),
  };
}

function isUrgent(request: CopyRequest): boolean {
  return request.kind === 'sync' ? !request.mayWait : request.kind !== 'write';
}

function isSmallWrite(request: CopyRequest): boolean {
  return request.kind === 'write' && request.changes.reduce((sum, { length }) => sum + length, 0) < batchBytesMax;
}

function listenTo<T>(frames: FrameStream, schema: Schema<T>, listener: LinkListener<T>): void {
  const onFrame = (frame: Buffer): void => {
    const message = parse(schema, frame);

    if (message.ok) listener.onMessage(message.value);
    else frames.fail();
  };

  frames.listen({ bytesMax: messageBytesMax, onFrame, onClose: () => listener.onClose() });
}
