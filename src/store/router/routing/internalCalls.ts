import { IntMap, must } from '../../../foundation/base/index.ts';
import type { Ref } from '../../../foundation/component/index.ts';
import type { Command } from '../../command/index.ts';
import type { Call, Reply } from '../storePort.ts';

/** The options that such a call takes from the one that it is a part of. */
export type Inherited = Pick<Call, 'maxStalenessMs' | 'storeEpoch'>;

/**
 * The calls that the router makes itself, by tag. They share one reference: every transaction over several cells makes
 * several calls, and a reference for each would cost more than the lookup by tag.
 */
export class InternalCalls {
  readonly #replies: Ref<Reply>;
  readonly #open = new IntMap<(reply: Reply) => void>();
  #lastTag = 0;

  constructor(refTo: (handler: (reply: Reply) => void) => Ref<Reply>) {
    this.#replies = refTo((reply) => this.#over(reply));
  }

  /** Creates a call; `then` gets its reply. */
  make(command: Command, timeoutMs: number, then: (reply: Reply) => void, inherited?: Inherited): Call {
    const tag = ++this.#lastTag;
    this.#open.set(tag, then);
    return {
      command,
      timeoutMs,
      reply: this.#replies,
      tag,
      connectionOrder: 0,
      maxStalenessMs: inherited?.maxStalenessMs,
      storeEpoch: inherited?.storeEpoch,
    };
  }

  #over(reply: Reply): void {
    const then = must(this.#open.get(reply.tag), 'a call of the router was answered twice');
    this.#open.delete(reply.tag);
    then(reply);
  }
}
