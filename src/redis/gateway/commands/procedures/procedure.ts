import type { Bytes, Key } from '../../../../foundation/base/index.ts';
import type { SimpleAnswer, SimpleCommand } from '../../../../store/command/index.ts';
import type { Procedure, ProcedureStore } from '../../plan.ts';
import { errorTextOf } from '../render.ts';

/** Ends a procedure with an error reply that a script can catch. It reverts nothing: throw it before the first write. */
export class Refusal {
  readonly error: string;

  constructor(error: string) {
    this.error = error;
  }
}

/** A procedure that may throw a `Refusal`. */
export function procedure(use: 'read' | 'write', keys: readonly Key[], run: Procedure['run']): Procedure {
  return {
    kind: 'procedure',
    keys,
    isRead: use === 'read',
    run: (store, reply) => {
      try {
        run(store, reply);
      } catch (thrown) {
        if (!(thrown instanceof Refusal)) throw thrown;
        reply.error(thrown.error);
      }
    },
  };
}

/** Executes a read or the first write. An error refuses the request. */
export function executeOrRefuse(store: ProcedureStore, command: SimpleCommand): SimpleAnswer {
  const answer = store.execute(command);
  if (answer.kind === 'error') throw new Refusal(errorTextOf(answer));
  return answer;
}

/** Executes a write that follows another one. An error reverts both. */
export function executeOrAbort(store: ProcedureStore, command: SimpleCommand): void {
  const answer = store.execute(command);
  if (answer.kind === 'error') store.abort(errorTextOf(answer));
}

/** Returns the string at a key. It is a view of the state and must not be changed. */
export function stringAt(store: ProcedureStore, key: Key): Bytes | undefined {
  const answer = executeOrRefuse(store, { kind: 'get', key });
  return answer.kind === 'value' ? answer.value : undefined;
}
