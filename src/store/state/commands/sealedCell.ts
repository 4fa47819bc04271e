import { type Bytes, parse } from '../../../foundation/base/index.ts';
import { command, movedResult, operationGroup } from '../../command/index.ts';
import type { AppliedGroup } from '../cellState.ts';
import type { Sessions } from '../sessions.ts';
import { forgotten, unknownSession } from './cachedResults.ts';

function opensSession(bytes: Bytes): boolean {
  const parsed = parse(command, bytes);
  return parsed.ok && parsed.value.kind === 'openSession';
}

/**
 * The results of a group that reaches a cell whose log has ended: executed operations are answered as before, and all
 * others with `moved`, permanently. Undefined if the group cannot be decoded.
 */
export function answerAfterSeal(sessions: Sessions, bytes: Bytes): AppliedGroup | undefined {
  const parsed = parse(operationGroup, bytes);
  if (!parsed.ok) return undefined;

  const { session: id, operations } = parsed.value;
  const session = sessions.get(id);
  const resultOf = (sequence: number): Bytes => {
    if (session === undefined) return unknownSession;
    return session.results.get(sequence) ?? (sequence < session.floor ? forgotten : movedResult);
  };

  // A request to open a session is not answered. With an immediate answer the client would retry at once, before it
  // knows where the keys are now.
  const answered = session === undefined ? operations.filter((one) => !opensSession(one.command)) : operations;
  return { session: id, results: answered.map(({ sequence }) => ({ sequence, result: resultOf(sequence) })) };
}
