import type { Key } from '../../../foundation/base/index.ts';
import type { Command } from '../../command/index.ts';
import type { Reply } from '../storePort.ts';

/** The services of the router that a search needs. */
interface SearchHost {
  ask(command: Command, then: (reply: Reply) => void): void;
}

/**
 * Finds the outcome of an operation whose cell does not exist any more: the cell that absorbed it knows its sessions.
 * Cells are asked one after the other. One that does not know the session says so, and is not affected.
 */
export class OutcomeSearch {
  readonly #operation: { readonly session: string; readonly sequence: number };
  /** One key of each cell that was not asked yet. */
  readonly #rest: Key[];
  readonly #host: SearchHost;
  readonly #done: (reply: Reply) => void;

  constructor(
    operation: { readonly session: string; readonly sequence: number },
    cells: readonly Key[],
    host: SearchHost,
    done: (reply: Reply) => void,
  ) {
    this.#operation = operation;
    this.#rest = [...cells];
    this.#host = host;
    this.#done = done;
  }

  proceed(): void {
    const at = this.#rest.shift() ?? '';
    const { session, sequence } = this.#operation;
    this.#host.ask({ kind: 'resolveAt', at, session, sequence }, (reply) => {
      const answer = reply.kind === 'done' ? reply.answer : undefined;
      const isElsewhere = answer?.kind === 'outcome' && answer.state === 'unknownSession';
      if (isElsewhere && this.#rest.length > 0) this.proceed();
      else this.#done(reply);
    });
  }
}
