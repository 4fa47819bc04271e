import { levelFor, userEnd } from '../../foundation/base/index.ts';
import type { Answer, Command } from '../command/index.ts';
import { resolveOutcome } from './commands/operationOutcome.ts';
import { executeWrite } from './commands/writes.ts';
import type { Sessions } from './sessions.ts';
import type { StateData } from './stateData.ts';
import { participate } from './transactions/participant.ts';
import { release, reserve } from './transactions/reservationCommands.ts';
import { executeTransaction } from './transactions/transaction.ts';
import { countUnchanged } from './transactions/unchangedKeys.ts';

/** Executes a command that nothing blocks, at its position in the log, or answers a read. */
export function dispatch(data: StateData, sessions: Sessions, command: Command): Answer {
  if (data.level >= levelFor.largeAnswers) data.answerRoom.widenFor(command);

  switch (command.kind) {
    case 'transaction':
      return executeTransaction(data, command);
    case 'openSession':
      return { kind: 'ok', version: data.version };
    case 'resolve':
    case 'resolveAt':
      return resolveOutcome(sessions, data.timeMs, command.session, command.sequence);
    case 'countCell':
      return executeWrite(data, { kind: 'count' });
    case 'clearCell':
      return executeWrite(data, { kind: 'clear' });
    case 'prepare':
    case 'inquire':
    case 'settle':
    case 'forget':
      return participate(data, command);
    case 'countUnchanged':
      return countUnchanged(data, command);
    case 'reserve':
      return reserve(data, command);
    case 'release':
      return release(data, command);
    case 'fenceStore':
      data.storeFences.raise(command.prefix, command.storeEpoch);
      return { kind: 'arranged', upTo: userEnd(data.range.to) };
    case 'scriptEffects':
    case 'script':
    case 'readScript':
    case 'border':
    case 'merge':
    case 'arrange':
    case 'changes':
    case 'events':
      return { kind: 'error', problem: 'malformed', text: 'it is not executed in the log' };
    default:
      return executeWrite(data, command);
  }
}
