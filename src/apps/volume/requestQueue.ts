import { lagBytesMax, lagTicksMax, replyTicksMax } from './limits.ts';
import type { CopyReply, CopyRequest, Link } from './messages.ts';

type OnReply = (reply: CopyReply) => void;

interface OpenRequest {
  readonly tick: number;
  readonly bytes: number;
  readonly onReply: OnReply | undefined;
}

/** The primary's end of a link. It matches replies to requests, and gives up on a copy that is too slow. */
export class RequestQueue {
  readonly #link: Link<CopyRequest, CopyReply>;
  readonly #open: OpenRequest[] = [];
  #openBytes = 0;
  #ticks = 0;
  #isClosed = false;

  /** `onProgress` is called after each reply. */
  constructor(link: Link<CopyRequest, CopyReply>, onProgress: () => void) {
    this.#link = link;

    link.listen({
      onMessage: (reply) => {
        this.#onReply(reply);
        onProgress();
      },
      onClose: () => this.close(),
    });
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The bytes of the writes without a reply. */
  get openBytes(): number {
    return this.#openBytes;
  }

  /** Whether the copy is too far behind. */
  get isCongested(): boolean {
    return !this.#isClosed && (this.#openBytes > lagBytesMax || this.#lagTicks > lagTicksMax);
  }

  send(request: CopyRequest, onReply?: OnReply): void {
    if (this.#isClosed) return;

    const changes = request.kind === 'write' ? request.changes : [];
    const bytes = changes.reduce((sum, change) => sum + (change.bytes?.length ?? 0), 0);
    this.#open.push({ tick: this.#ticks, bytes, onReply });
    this.#openBytes += bytes;

    this.#link.send(request);
  }

  tick(): void {
    this.#ticks++;
    if (this.#lagTicks >= replyTicksMax) this.close();
  }

  close(): void {
    this.#isClosed = true;
    this.#link.close();
  }

  get #lagTicks(): number {
    return this.#ticks - (this.#open[0]?.tick ?? this.#ticks);
  }

  #onReply(reply: CopyReply): void {
    const request = this.#open.shift();
    if (request === undefined) return this.close();

    this.#openBytes -= request.bytes;
    request.onReply?.(reply);
  }
}
