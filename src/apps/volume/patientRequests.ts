import { absentCopyTicksMax } from './limits.ts';
import type { CopyReply, CopyRequest } from './messages.ts';
import type { RemoteCopy } from './remoteCopy.ts';

interface Batch {
  readonly peer: string;
  readonly requests: readonly CopyRequest[];
  readonly replies: CopyReply[];
  readonly done: (replies: readonly CopyReply[]) => void;
  /** The link that has got the requests. */
  sentTo?: RemoteCopy;
}

/** Sends requests that change nothing, and repeats them on each new link. A copy that stays silent is given up. */
export class PatientRequests {
  readonly #copies: ReadonlyMap<string, RemoteCopy>;
  readonly #absentPeers = new Set<string>();
  #batch: Batch | undefined;
  #silentTicks = 0;

  constructor(copies: ReadonlyMap<string, RemoteCopy>) {
    this.#copies = copies;
  }

  /** Calls must not overlap. The last replies are missing if the copy was given up. */
  send(peer: string, requests: readonly CopyRequest[], done: Batch['done']): void {
    if (requests.length === 0 || this.#absentPeers.has(peer)) return done([]);

    this.#batch = { peer, requests, replies: [], done };
    this.#silentTicks = 0;
    this.#sendRest(this.#batch);
  }

  tick(): void {
    const batch = this.#batch;
    if (batch === undefined) return;
    if (++this.#silentTicks < absentCopyTicksMax) return this.#sendRest(batch);

    this.#absentPeers.add(batch.peer);
    this.#end(batch);
  }

  #sendRest(batch: Batch): void {
    const copy = this.#copies.get(batch.peer);
    if (copy === undefined || copy === batch.sentTo) return;

    batch.sentTo = copy;
    for (const request of batch.requests.slice(batch.replies.length))
      copy.requests.send(request, (reply) => this.#onReply(batch, reply));
  }

  #onReply(batch: Batch, reply: CopyReply): void {
    if (batch !== this.#batch) return;

    this.#silentTicks = 0;
    batch.replies.push(reply);
    if (batch.replies.length === batch.requests.length) this.#end(batch);
  }

  #end({ replies, done }: Batch): void {
    this.#batch = undefined;
    done(replies);
  }
}
