import { assert, encode, parse } from '../../../foundation/base/index.ts';
import { type Answer, type Command, type OutcomeState, operationResult } from '../../command/index.ts';
import type { Sessions } from '../sessions.ts';

const barred = encode(operationResult, { kind: 'barred' });

/** The outcome of an operation. If it was not executed, it is cancelled. */
export function resolveOutcome(sessions: Sessions, timeMs: number, id: string, sequence: number): Answer {
  const session = sessions.get(id);
  if (session === undefined) return outcome('unknownSession');

  const result = session.results.get(sequence);
  if (result === undefined) {
    if (sequence < session.floor) return outcome('forgotten');
    sessions.touch(session, timeMs);
    sessions.keep(session, sequence, barred);
    return outcome('never');
  }

  const parsed = parse(operationResult, result);
  assert(parsed.ok, 'TX-1: a result that was kept cannot be read');
  if (parsed.value.kind === 'barred' || parsed.value.kind === 'fenced') return outcome('never');
  if (parsed.value.kind === 'forgotten') return outcome('forgotten');

  assert(parsed.value.kind === 'done', 'TX-3: something else than results and bars was kept');
  const { answer } = parsed.value;
  if (answer.kind === 'error' && answer.problem === 'moved') return outcome('never');

  // For a transaction over several cells, its participants know the outcome, if this vote was yes.
  if (answer.kind === 'voted' && answer.vote !== 'yes') return outcome('never');
  return { kind: 'outcome', state: 'executed', answer: settled(answer) };
}

/** Whether an operation asks for its own outcome, which can be neither answered nor cancelled. */
export function asksForItself(command: Command, session: string, sequence: number): boolean {
  const asks = command.kind === 'resolve' || command.kind === 'resolveAt';
  return asks && command.session === session && command.sequence === sequence;
}

/** The part of an answer that can be repeated. Undefined for commands that are not logged. */
function settled(answer: Answer): (Answer & { readonly kind: 'outcome' })['answer'] {
  switch (answer.kind) {
    case 'outcome':
    case 'changes':
    case 'arranged':
    case 'declined':
      return undefined;
    default:
      return answer;
  }
}

function outcome(state: OutcomeState): Answer {
  return { kind: 'outcome', state, answer: undefined };
}
